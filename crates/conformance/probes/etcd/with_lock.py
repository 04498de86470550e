"""Does Python's `with` wait for the lock? Argument: etcd's address."""

import sys

from etcd3gw import Etcd3Client

client = Etcd3Client(*sys.argv[1].split(":"))
holder = client.lock("report", ttl=30)
holder.acquire()
with client.lock("report", ttl=30) as second:
    status = "held" if second.is_acquired() else "did not hold"
    print(f"Python's etcd3gw entered `with client.lock(…)` although the client {status} the lock")
