"""Is a key's mod_revision a fencing token? Argument: etcd's address."""

import sys

from etcd3gw import Etcd3Client

client = Etcd3Client(*sys.argv[1].split(":"))
lock = client.lock("report", ttl=30)
lock.acquire()
before = client.get(lock.key, metadata=True)[0][1]
client.put(lock.key, lock.uuid, lease=lock.lease)
after = client.get(lock.key, metadata=True)[0][1]
print(f"When the holder wrote its key again, its mod_revision went from {before['mod_revision']} "
      f"to {after['mod_revision']}; its create_revision stayed {after['create_revision']}")
