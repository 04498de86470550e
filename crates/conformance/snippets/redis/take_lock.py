"""Takes a lock in Redis and prints its fencing token. Argument: Redis's address."""

import sys
import uuid

import redis

import pauses

host, port = sys.argv[1].split(":")
client = redis.Redis(host, int(port))


# shown, with redis
def acquire(name):
    """Returns the lock's value and the token, which is None if the lock is held."""
    me = uuid.uuid4().hex
    return me, client.eval("""
        if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 30000) then
            return redis.call('INCR', KEYS[2])  -- a crash or failover can undo this
        end""", 2, f"lock:{name}", f"token:{name}", me)

def release(name, me):
    """Compares first, because a plain DEL could delete the next holder's lock."""
    client.eval("""if redis.call('GET', KEYS[1]) == ARGV[1] then
        redis.call('DEL', KEYS[1]) end""", 1, f"lock:{name}", me)
# end


def expire():
    client.delete("lock:race")


def take_over():
    client.set("lock:race", "successor")


me, token = acquire("report")
print(token)
release("report", me)
pauses.check_tokens(lambda: acquire("race")[1], lambda: acquire("race")[1], expire)
for _ in pauses.races(expire, lambda: release("race", acquire("race")[0]), take_over):
    assert client.get("lock:race") == b"successor"
