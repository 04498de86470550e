"""Takes a lock on several Redis servers and prints a fencing token for it. Arguments: the Redis
addresses, then PostgreSQL's."""

import sys

import psycopg
from pottery import Redlock
from redis import Redis

*servers, database = (address.split(":") for address in sys.argv[1:])
servers = {Redis(host, int(port)) for host, port in servers}
host, port = database
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("CREATE SEQUENCE IF NOT EXISTS report_fence")
# shown, with pottery
lock = Redlock(key="report", masters=servers, auto_release_time=30)
if not lock.acquire(blocking=False):
    sys.exit("another client holds the lock")
# Redlock has no token. The database you write to can issue one.
token = db.execute("SELECT nextval('report_fence')").fetchone()[0]
if not lock.locked():  # after a pause, the token could be newer than the next holder's
    sys.exit("the lock was already lost")
# end
print(token)
lock.release()
