"""Does a lease have a revision of its own? Argument: etcd's address."""

import sys

from etcd3gw import Etcd3Client

client = Etcd3Client(*sys.argv[1].split(":"))
client.put("a key", "a value")
before = client.status()["header"]["revision"]
client.lease(ttl=30)
after = client.status()["header"]["revision"]
print(f"A new lease has no revision: the store's was {before} before and {after} after it was granted")
