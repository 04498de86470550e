"""Is a lock node's version a fencing token? Argument: ZooKeeper's address."""

import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start()
versions = []
for _ in range(2):
    lock = client.Lock("/locks/report")
    with lock:
        versions.append(client.exists(f"{lock.path}/{lock.node}").version)
print("Two successive holders had lock nodes with versions {} and {}".format(*versions))
client.stop()
