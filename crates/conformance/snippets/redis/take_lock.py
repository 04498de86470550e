"""Takes a lock in Redis and prints its fencing token. Argument: Redis's address."""

import sys
import uuid

import redis

host, port = sys.argv[1].split(":")
# shown, with redis
client = redis.Redis(host, int(port))
take = client.register_script("""
    if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
        return redis.call('INCR', KEYS[2])  -- Redis itself has no token
    end""")
me = uuid.uuid4().hex
token = take(keys=["lock:report", "token:report"], args=[me, 30_000])
if token is None:
    sys.exit("another client holds the lock")
# end
print(token)
client.delete("lock:report")
