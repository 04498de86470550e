"""Do lock node sequence numbers always increase? Argument: ZooKeeper's address."""

import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start()


def number():
    path = client.create("/report-lock/lock-", ephemeral=True, sequence=True, makepath=True)
    client.delete(path)
    return int(path[-10:])


before = [number(), number()][-1]
client.delete("/report-lock")
print(f"After the locks' parent node was deleted and recreated, sequence numbers went from {before} to {number()}")
client.stop()
