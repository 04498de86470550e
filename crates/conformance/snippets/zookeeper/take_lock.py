"""Takes a lock in ZooKeeper and prints its fencing token. Argument: ZooKeeper's address."""

import sys

from kazoo.client import KazooClient

import pauses

client = KazooClient(hosts=sys.argv[1])
client.start()


# shown, with kazoo
def acquire():
    """Returns the lock and the token, which is None if the lock is not held."""
    lock = client.Lock("/locks/report")
    if not lock.acquire(blocking=False):
        return lock, None
    stat = client.exists(f"{lock.path}/{lock.node}")
    return lock, stat and stat.czxid  # no node: the lock was already lost
# end


def expire():
    for node in client.get_children("/locks/report"):
        client.delete(f"/locks/report/{node}")


lock, token = acquire()
print(token)
lock.release()
pauses.check_tokens(lambda: acquire()[1], lambda: acquire()[1], expire)
client.stop()
