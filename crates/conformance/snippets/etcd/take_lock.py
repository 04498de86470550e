"""Takes a lock in etcd and prints its fencing token. Argument: etcd's address."""

import sys

from etcd3gw import Etcd3Client

import pauses

host, port = sys.argv[1].split(":")
client = Etcd3Client(host, port)


# shown, with etcd3gw
def acquire():
    """Returns the lock and the token, which is None if the lock is not held."""
    lock = client.lock("report", ttl=30)
    if not lock.acquire():
        return lock, None
    found = client.get(lock.key, metadata=True)
    if not found or found[0][0] != lock.uuid.encode():
        return lock, None  # the lock was already lost
    # Nothing renews the lock automatically: call lock.refresh() every 10 s.
    return lock, int(found[0][1]["create_revision"])
# end


lock, token = acquire()
print(token)
lock.release()
pauses.check_tokens(lambda: acquire()[1], lambda: acquire()[1], lambda: client.delete(lock.key))
