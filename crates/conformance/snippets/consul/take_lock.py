"""Takes a lock in Consul and prints its fencing token. Argument: Consul's address."""

import sys

import consul

host, port = sys.argv[1].split(":")
# shown, with py-consul
client = consul.Consul(host, int(port))
session = client.session.create(ttl=30)
if not client.kv.put("locks/report", "client A", acquire=session):
    sys.exit("another client holds the lock")
_, key = client.kv.get("locks/report", consistency="consistent")
if key is None or key.get("Session") != session:
    sys.exit("the lock was already lost")
token = key["LockIndex"]  # never delete the key: that resets this to 1
# Nothing renews the session automatically: call client.session.renew(session) every 10 s.
# end
print(token)
client.kv.put("locks/report", "", release=session)
