"""Takes a lock in etcd and prints its fencing token. Argument: etcd's address."""

import sys

from etcd3gw import Etcd3Client

host, port = sys.argv[1].split(":")
# shown, with etcd3gw
client = Etcd3Client(host, port)
lock = client.lock("report", ttl=30)
if not lock.acquire():
    sys.exit("another client holds the lock")
found = client.get(lock.key, metadata=True)
if not found or found[0][0] != lock.uuid.encode():
    sys.exit("the lock was already lost")
token = int(found[0][1]["create_revision"])
# Nothing renews the lock automatically: call lock.refresh() every 10 s.
# end
print(token)
lock.release()
