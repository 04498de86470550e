"""Writes into ZooKeeper only while the lock is held. Prints how many of two writes were applied: the
holder's, and a late one of the holder before. Argument: where ZooKeeper answers."""

import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start()
client.ensure_path("/report")


# shown, with kazoo
def write(value, lock_node):
    """Writes if the lock's node is still there, in one transaction."""
    transaction = client.transaction()
    transaction.check(lock_node, version=0)
    transaction.set_data("/report", value)
    results = transaction.commit()
    return not any(isinstance(result, Exception) for result in results)
# end


def take():
    lock = client.Lock("/locks/report", "a client")
    lock.acquire()
    return f"{lock.path}/{lock.node}"


old = take()
client.delete(old)
new = take()
print(int(write(b"new", new)), int(write(b"old", old)))
client.stop()
