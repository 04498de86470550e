"""Which of a key's numbers survives its deletion? Argument: Consul's address."""

import sys

import consul

host, port = sys.argv[1].split(":")
client = consul.Consul(host, int(port))


def acquire():
    session = client.session.create(ttl=30)
    assert client.kv.put("locks/report", "", acquire=session)
    key = client.kv.get("locks/report")[1]
    client.kv.put("locks/report", "", release=session)
    return key


acquire()
before = acquire()
client.kv.delete("locks/report")
after = acquire()
lock, modify = ([key[name] for key in (before, after)] for name in ("LockIndex", "ModifyIndex"))
grew = "grew" if modify[1] > modify[0] else "did not grow"
print(f"When the key was deleted, LockIndex went from {lock[0]} to {lock[1]}; ModifyIndex {grew}")
