"""Writes to ZooKeeper only while the lock is held. Prints whether each write was applied: the
holder's, and the previous holder's late one. Argument: ZooKeeper's address."""

import sys

from kazoo.client import KazooClient
from kazoo.exceptions import NoNodeError

client = KazooClient(hosts=sys.argv[1])
client.start()
client.ensure_path("/report")


# shown, with kazoo
def write(value, lock_node):
    """Writes if the lock's node is still there, in one transaction."""
    transaction = client.transaction()
    transaction.check(lock_node, version=0)
    transaction.set_data("/report", value)
    checked, written = transaction.commit()
    if isinstance(checked, NoNodeError):
        return False
    if isinstance(written, Exception):
        raise written
    return True
# end


def acquire():
    lock = client.Lock("/locks/report", "a client")
    lock.acquire()
    return f"{lock.path}/{lock.node}"


old = acquire()
client.delete(old)
new = acquire()
print(int(write(b"new", new)), int(write(b"old", old)))
client.stop()
