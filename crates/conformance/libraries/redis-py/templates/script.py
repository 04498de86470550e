import sys

import redis

SCRIPT = """
# template: lock-key.lua
"""

client = redis.Redis.from_url(f"redis://{sys.argv[1]}")
client.set("lock", "new")
for holder in ["new", "old"]:
    print(holder, client.eval(SCRIPT, 2, "lock", "data", holder, holder))
print(client.get("data"))
