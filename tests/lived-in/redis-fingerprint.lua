-- A line for each key of one database: its name, type, time of expiry, and a hash of its value.
local function sorted(items, step)
    local joined = {}
    for i = 1, #items, step do joined[#joined + 1] = table.concat(items, '=', i, i + step - 1) end
    table.sort(joined)
    return joined
end

local read = {
    string = function(key) return redis.call('GET', key) end,
    list = function(key) return redis.call('LRANGE', key, 0, -1) end,
    set = function(key) return sorted(redis.call('SMEMBERS', key), 1) end,
    hash = function(key) return sorted(redis.call('HGETALL', key), 2) end,
    zset = function(key) return redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') end,
    stream = function(key)
        local value = {redis.call('XRANGE', key, '-', '+')}
        for _, group in ipairs(redis.call('XINFO', 'GROUPS', key)) do
            value[#value + 1] = {group[2], group[8], redis.call('XPENDING', key, group[2])}
        end
        return value
    end,
}

local lines, cursor = {}, '0'
repeat
    local found = redis.call('SCAN', cursor, 'COUNT', 1000)
    cursor = found[1]
    for _, key in ipairs(found[2]) do
        local kind = redis.call('TYPE', key).ok
        local name = key:gsub('[^!-~]', function(byte) return string.format('\\x%02x', byte:byte()) end)
        local value = read[kind] and redis.sha1hex(cmsgpack.pack(read[kind](key))) or 'of a module'
        lines[#lines + 1] = string.format('%s %s %.0f %s', name, kind, redis.call('PEXPIRETIME', key), value)
    end
until cursor == '0'
return lines
