"""Writes into etcd only while the lock is held. Prints how many of two writes were applied: the
holder's, and a late one of the holder before. Argument: where etcd answers."""

import sys
from base64 import b64encode

from etcd3gw import Etcd3Client

host, port = sys.argv[1].split(":")
client = Etcd3Client(host, port)


def code(text):
    return b64encode(text.encode()).decode()


# shown, with etcd3gw
def write(value, lock_key, token):
    """Writes if the lock's key is still the one that this token came from."""
    is_mine = {"key": code(lock_key), "target": "CREATE", "create_revision": token}
    put = {"request_put": {"key": code("report"), "value": code(value)}}
    answer = client.transaction({"compare": [is_mine], "success": [put]})
    return answer.get("succeeded", False)
# end


def take():
    lock = client.lock("report", ttl=30)
    assert lock.acquire()
    return lock, int(client.get(lock.key, metadata=True)[0][1]["create_revision"])


old, old_token = take()
old.lease.revoke()
new, new_token = take()
print(int(write("new", new.key, new_token)), int(write("old", old.key, old_token)))
