"""Writes to Redis only with the newest token. Prints whether each write was applied: the
holder's, and the previous holder's late one. Argument: Redis's address."""

import sys

import redis

host, port = sys.argv[1].split(":")
client = redis.Redis(host, int(port))
# shown, with redis
write = client.register_script("""
    if tonumber(ARGV[1]) < tonumber(redis.call('GET', KEYS[2]) or 0) then
        return 0  -- a later holder has written
    end
    redis.call('SET', KEYS[2], ARGV[1])
    redis.call('SET', KEYS[1], ARGV[2])
    return 1""")
# end
keys = ["report", "fence:report"]
print(write(keys=keys, args=[34, "new"]), write(keys=keys, args=[33, "old"]))
