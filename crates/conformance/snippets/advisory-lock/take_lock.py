"""Takes an advisory lock and prints a fencing token for it. Argument: PostgreSQL's address."""

import sys

import psycopg

import pauses

host, port = sys.argv[1].split(":")
connections = []


# shown, with psycopg
def acquire(db):
    """Returns the token, or None if the lock is held."""
    locked = db.execute("SELECT pg_try_advisory_lock(hashtext('report'))")
    if not locked.fetchone()[0]:
        return None
    # Use the same connection, so that this fails if the lock is lost.
    return db.execute("SELECT nextval('report_fence')").fetchone()[0]
# end


def connect():
    return psycopg.connect(host=host, port=port, user="postgres", autocommit=True)


def client():
    db = connect()
    connections.append(db)  # The lock is held until the connection closes.
    try:
        return acquire(db)
    except psycopg.OperationalError:
        return None


def disconnect_clients():
    admin.execute("""SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity
        WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()""")


admin = connect()
admin.execute("CREATE SEQUENCE IF NOT EXISTS report_fence")
pauses.check_tokens(client, client, disconnect_clients)
print(client())
