"""Takes a lock on several Redis servers and prints a fencing token for it. Arguments: the Redis
addresses, then PostgreSQL's."""

import sys
import threading

import psycopg
from pottery import Redlock
from redis import Redis

import pauses

*servers, database = (address.split(":") for address in sys.argv[1:])
servers = {Redis(host, int(port)) for host, port in servers}
host, port = database
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("CREATE SEQUENCE IF NOT EXISTS report_fence")


# shown, with pottery
def acquire():
    """Returns the lock and the token, which is None if the lock is not held."""
    lock = Redlock(key="report", masters=servers, auto_release_time=30)
    if not lock.acquire(blocking=False):
        return lock, None
    # Redlock has no token. The database you write to can issue one.
    token = db.execute("SELECT nextval('report_fence')").fetchone()[0]
    # Check again: after a pause, the token could outrank the next holder's.
    return lock, token if lock.locked() else None
# end


def expire():
    # Pottery returns at a quorum, so its requests to the other servers may still be running.
    for thread in threading.enumerate():
        if thread.name.startswith("ThreadPoolExecutor"):
            thread.join()
    for server in servers:
        server.delete("redlock:report")


pauses.check_tokens(lambda: acquire()[1], lambda: acquire()[1], expire)
print(acquire()[1])
expire()
