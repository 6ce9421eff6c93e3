<?php
// PDO or phpredis as under PHP-FPM: six processes, and a new connection for each request. The journal is as in lanes.py.
function journal($what, $lane, $number, $text = '') {
    fwrite(STDOUT, sprintf("%.0f %s %d %d %s\n", microtime(true) * 1000, $what, $lane, $number, preg_replace('/\s+/', ' ', $text)));
}

function request($key, $inside) {
    ['KIND' => $kind, 'HOST' => $host, 'PORT' => $port, 'SQL' => $sql] = getenv();
    $timeouts = getenv('VARIANT') == 'timeouts';
    if ($kind == 'redis') {
        $redis = new Redis();
        $redis->connect($host, $port, $timeouts ? 2 : 0, null, 0, $timeouts ? 5 : 0);
        $redis->auth(['app', 'app']);
        if ($redis->rawCommand(...explode(' ', str_replace('?', $key, $sql))) === false) {
            throw new Exception($redis->getLastError());
        }
        return;
    }
    $source = "$kind:host=$host;port=$port;dbname=app" . (str_contains($host, ',') ? ';target_session_attrs=read-write' : '');
    if ($timeouts) {
        $source .= $kind == 'pgsql' ? ';tcp_user_timeout=1000;keepalives_idle=1;keepalives_interval=1' : '';
        ini_set('mysqlnd.net_read_timeout', 5);
    }
    $db = new PDO($source, 'app', 'app', $timeouts ? [PDO::ATTR_TIMEOUT => 2] : []);
    $db->beginTransaction();
    $db->prepare($sql)->execute([$key]);
    $inside();
    $db->query(getenv('WORK'))->fetchAll();
    $db->commit();
}

for ($lane = 5; $lane > 0 && pcntl_fork() != 0; $lane--);
usleep($lane * 40000);
for ($number = 0; ; $number++) {
    journal('begin', $lane, $number);
    try {
        @request(getenv('NAME') . "-$lane-$number", fn() => journal('inside', $lane, $number));
        journal('ok', $lane, $number);
    } catch (Exception $error) {
        journal('error', $lane, $number, $error->getMessage());
    }
    usleep($lane < 3 ? 125000 : (int)(1e6 * (4 - fmod(microtime(true), 4))));
}
