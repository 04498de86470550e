"""Does Python's `with` wait for the lock? Argument: where etcd answers."""

import sys

from etcd3gw import Etcd3Client

client = Etcd3Client(*sys.argv[1].split(":"))
holder = client.lock("report", ttl=30)
holder.acquire()
with client.lock("report", ttl=30) as second:
    has_it = "held" if second.is_acquired() else "did not hold"
    print(f"Python's etcd3gw entered `with client.lock(…)` although the client {has_it} the lock")
