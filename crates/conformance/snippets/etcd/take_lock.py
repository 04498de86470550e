"""Takes a lock in etcd and prints its fencing token. Argument: where etcd answers."""

import sys

from etcd3gw import Etcd3Client

host, port = sys.argv[1].split(":")
# shown, with etcd3gw
client = Etcd3Client(host, port)
lock = client.lock("report", ttl=30)
if not lock.acquire():
    sys.exit("somebody else has the lock")
found = client.get(lock.key, metadata=True)
if not found or found[0][0] != lock.uuid.encode():
    sys.exit("the lock is lost already")
token = int(found[0][1]["create_revision"])
# Nothing renews the lock by itself: call lock.refresh() every 10 s.
# end
print(token)
lock.release()
