"""Writes to etcd only while the lock is held. Prints whether each write was applied: the
holder's, and the previous holder's late one. Argument: etcd's address."""

import sys
from base64 import b64encode

from etcd3gw import Etcd3Client

host, port = sys.argv[1].split(":")
client = Etcd3Client(host, port)


# shown, with etcd3gw
def base64(text):
    return b64encode(text.encode()).decode()

def write(value, lock_key, token):
    """Writes if the lock's key is still the one that this token came from."""
    if not token:
        return False  # a missing key has revision 0, so the comparison would pass
    is_mine = {"key": base64(lock_key), "target": "CREATE", "create_revision": token}
    put = {"request_put": {"key": base64("report"), "value": base64(value)}}
    answer = client.transaction({"compare": [is_mine], "success": [put]})
    return answer.get("succeeded", False)
# end


def acquire():
    lock = client.lock("report", ttl=30)
    assert lock.acquire()
    return lock, int(client.get(lock.key, metadata=True)[0][1]["create_revision"])


old, old_token = acquire()
old.lease.revoke()
new, new_token = acquire()
print(int(write("new", new.key, new_token)), int(write("old", old.key, old_token)))
