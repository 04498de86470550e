"""Can a request bypass the lock-delay? Argument: Consul's address.

Consul checks the lock-delay when a request arrives, but checks whether the lock is free when the
request is written to its log. A request bypasses the delay if it arrives while the holder's
session invalidation is still being written.
"""

import http.client
import json
import sys
import threading
import time

ROUNDS = 25


def put(connection, path, body=""):
    connection.request("PUT", f"/v1/{path}", body)
    return json.loads(connection.getresponse().read())


def bypasses_delay(number):
    key = f"kv/lock-{number}?acquire="
    connection, other = (http.client.HTTPConnection(sys.argv[1]) for _ in range(2))
    holder, successor = (
        put(connection, "session/create", json.dumps({"LockDelay": "2s"}))["ID"] for _ in range(2)
    )
    assert put(connection, key + holder)
    stop = threading.Event()
    responses = []

    def poll():
        while not (stop.is_set() or any(responses)):
            responses.append(put(other, key + successor))
            time.sleep(0.001)

    poller = threading.Thread(target=poll)
    poller.start()
    time.sleep(0.1)
    put(connection, f"session/destroy/{holder}")
    time.sleep(0.2)
    stop.set()
    poller.join()
    return any(responses)


passed = sum(bypasses_delay(number) for number in range(ROUNDS))
print(
    f"Of {ROUNDS} locks with a lock-delay of 2 s, the next client got {passed} without waiting for it, "
    f"by retrying every millisecond"
)
