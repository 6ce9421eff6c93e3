<?php
// orders.php HOST PORT [unprepared]: two transactions, of which the second frees the statement of the first.
// Prints how many commits PDO has confirmed, and how many rows there are.
$db = new PDO("pgsql:host=$argv[1];port=$argv[2];dbname=app", 'app', 'app',
              [PDO::PGSQL_ATTR_DISABLE_PREPARES => isset($argv[3])]);
$committed = 0;
foreach (['a', 'b'] as $id) {
    $db->beginTransaction();
    $insert = $db->prepare('INSERT INTO pooled VALUES (?)');
    $insert->execute([$id]);
    $previous = $insert;
    $committed += (int)$db->commit();
}
$db->setAttribute(PDO::PGSQL_ATTR_DISABLE_PREPARES, true);
echo "committed=$committed stored=", $db->query('SELECT count(*) FROM pooled')->fetchColumn(), "\n";
