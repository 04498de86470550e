"""Writes to Consul only while the lock is held. Prints whether each write was applied: the
holder's, and the previous holder's late one. Argument: Consul's address."""

import sys
from base64 import b64encode
from unittest.mock import patch

import consul

host, port = sys.argv[1].split(":")
client = consul.Consul(host, int(port))


# shown, with py-consul
def write(value, session):
    """Writes if the session still holds the lock, in one transaction."""
    is_mine = {"Verb": "check-session", "Key": "locks/report", "Session": session}
    put = {"Verb": "set", "Key": "report", "Value": b64encode(value).decode()}
    try:
        client.txn.put([{"KV": is_mine}, {"KV": put}])
        return True
    except consul.ConsulException as error:
        if str(error).startswith("409"):
            return False  # the transaction was rolled back
        raise  # the outcome is unknown: the write may have been applied
# end


def acquire():
    session = client.session.create(ttl=30)
    assert client.kv.put("locks/report", "a client", acquire=session)
    return session


old = acquire()
client.kv.put("locks/report", "", release=old)
new = acquire()
print(int(write(b"new", new)), int(write(b"old", old)))
with patch.object(client.txn, "put", side_effect=consul.ConsulException("500 leadership lost")):
    try:
        write(b"new", new)
        sys.exit("an unknown outcome must be an error")
    except consul.ConsulException:
        pass
