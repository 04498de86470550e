"""Writes to Redis only while the lock is held. Prints whether each write was applied: the
holder's, and the previous holder's late one. Argument: Redis's address."""

import sys

import redis

import pauses

host, port = sys.argv[1].split(":")
client = redis.Redis(host, int(port), decode_responses=True)


# shown, with redis
def write(body, me):
    """Writes if the lock still has the random value that it was acquired with."""
    return 1 == client.eval("""
        if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
        redis.call('SET', KEYS[2], ARGV[2])
        return 1""", 2, "lock:report", "report", me, body)
# end


def take_over():
    client.set("lock:report", "new")
    return write(client.get("report") + "b", "new")


pauses.check_updates(
    lambda: client.mset({"lock:report": "old", "report": ""}),
    lambda: write(client.get("report") + "a", "old"),
    take_over,
    lambda: client.get("report"))
print(int(write("b", "new")), int(write("a", "old")))
client.delete("lock:report")
