"""Takes a lock in Consul and prints its fencing token. Argument: Consul's address."""

import sys

import consul

import pauses

host, port = sys.argv[1].split(":")
client = consul.Consul(host, int(port))


# shown, with py-consul
def acquire():
    """Returns the session and the token, which is None if the lock is not held."""
    session = client.session.create(ttl=30)
    if not client.kv.put("locks/report", "", acquire=session):
        return session, None
    _, key = client.kv.get("locks/report", consistency="consistent")
    if key is None or key.get("Session") != session:
        return session, None  # the lock was already lost
    # Nothing renews the session: call client.session.renew(session) every 10 s.
    return session, key["ModifyIndex"]  # unlike LockIndex, it survives a delete
# end


def expire():
    _, key = client.kv.get("locks/report", consistency="consistent")
    if key.get("Session"):
        client.kv.put("locks/report", "", release=key["Session"])


print(acquire()[1])
expire()
pauses.check_tokens(lambda: acquire()[1], lambda: acquire()[1], expire)
