"""Takes a lock in ZooKeeper and prints its fencing token. Argument: ZooKeeper's address."""

import sys

from kazoo.client import KazooClient

address = sys.argv[1]
# shown, with kazoo
client = KazooClient(hosts=address)
client.start()
lock = client.Lock("/locks/report", "client A")
lock.acquire()
stat = client.exists(f"{lock.path}/{lock.node}")
if stat is None:
    sys.exit("the lock was already lost")
token = stat.czxid
# end
print(token)
lock.release()
client.stop()
