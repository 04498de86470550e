import math
import sys
import time

url = f"redis://{sys.argv[1]}"
worker_id = "worker-1"


def run_job(token=None):
    ttl = client.pttl("lock:report")
    print("never expires" if ttl == -1 else f"expires in {math.ceil(ttl / 1000)} s")
    print("fixed token", client.get("lock:report") == worker_id.encode())
    print("sleep", lock.sleep)
    print("socket timeout", client.connection_pool.get_connection().socket_timeout)
    time.sleep(4)
    print("held after 4 s", lock.owned())
    # with: token
    print("token", token)
    # end
    # with: lock-key
    print("holder writes", write("new"))
    client.delete("lock:report")
    print("former holder writes", write("old"))
    # end


# template: Take the lock
print("released", not client.exists("lock:report"))
