"""Does with a lock what it is told, a line each, and answers yes or no. Arguments: the servers."""

import logging
import sys

from pottery import ExtendUnlockedLock, Redlock, ReleaseUnlockedLock
from redis import Redis
from redis.backoff import NoBackoff
from redis.retry import Retry

# Servers that are down are no news here.
logging.disable()

# A server that does not answer must not keep the client from asking the others again.
once = {"socket_timeout": 0.2, "socket_connect_timeout": 0.2, "retry": Retry(NoBackoff(), 0)}
servers = {Redis(host, int(port), **once) for host, port in (it.split(":") for it in sys.argv[1:])}


def new_lock(seconds):
    return Redlock(key="lock", masters=servers, auto_release_time=seconds, num_extensions=1000)


def do(what, seconds=0):
    global lock
    if what == "acquire":
        wanted = new_lock(float(seconds))
        if not wanted.acquire(blocking=False):
            return False
        lock = wanted
    elif what == "extend":
        lock.extend()
    else:
        lock.release()
    return True


lock = new_lock(1)
print("yes", flush=True)
for line in sys.stdin:
    try:
        answer = do(*line.split())
    except (ExtendUnlockedLock, ReleaseUnlockedLock):
        answer = False
    print("yes" if answer else "no", flush=True)
