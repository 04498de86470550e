"""Runs one lock command per input line and prints yes or no. Arguments: the server addresses."""

import logging
import sys

from pottery import ExtendUnlockedLock, Redlock, ReleaseUnlockedLock
from redis import Redis
from redis.backoff import NoBackoff
from redis.retry import Retry

# Unreachable servers are expected here.
logging.disable()

# An unresponsive server must not block retries on the others.
options = {"socket_timeout": 0.2, "socket_connect_timeout": 0.2, "retry": Retry(NoBackoff(), 0)}
addresses = (address.split(":") for address in sys.argv[1:])
servers = {Redis(host, int(port), **options) for host, port in addresses}


def new_lock(seconds):
    return Redlock(key="lock", masters=servers, auto_release_time=seconds, num_extensions=1000)


def execute(command, seconds=0):
    global lock
    if command == "acquire":
        candidate = new_lock(float(seconds))
        if not candidate.acquire(blocking=False):
            return False
        lock = candidate
    elif command == "extend":
        lock.extend()
    else:
        lock.release()
    return True


lock = new_lock(1)
print("yes", flush=True)
for line in sys.stdin:
    try:
        answer = execute(*line.split())
    except (ExtendUnlockedLock, ReleaseUnlockedLock):
        answer = False
    print("yes" if answer else "no", flush=True)
