"""Who gets past a lock-delay? Argument: where Consul answers.

Consul looks for a lock-delay when a request comes, and decides whether the lock is free when the
request is written to its log. So a request gets past that comes while the end of the holder's
session is on its way to the log.
"""

import http.client
import json
import sys
import threading
import time

ROUNDS = 25


def ask(connection, path, body=""):
    connection.request("PUT", f"/v1/{path}", body)
    return json.loads(connection.getresponse().read())


def gets_past(number):
    key = f"kv/lock-{number}?acquire="
    connection, other = (http.client.HTTPConnection(sys.argv[1]) for _ in range(2))
    holder, next_one = (
        ask(connection, "session/create", json.dumps({"LockDelay": "2s"}))["ID"] for _ in range(2)
    )
    assert ask(connection, key + holder)
    is_over = threading.Event()
    answers = []

    def ask_again_and_again():
        while not (is_over.is_set() or any(answers)):
            answers.append(ask(other, key + next_one))
            time.sleep(0.001)

    asking = threading.Thread(target=ask_again_and_again)
    asking.start()
    time.sleep(0.1)
    ask(connection, f"session/destroy/{holder}")
    time.sleep(0.2)
    is_over.set()
    asking.join()
    return any(answers)


passed = sum(gets_past(number) for number in range(ROUNDS))
print(
    f"Of {ROUNDS} locks with a lock-delay of 2 s, the next client got {passed} without waiting for it, "
    f"by asking every millisecond"
)
