"""Writes to PostgreSQL only while the lease row is held. Prints whether each write was applied:
the holder's, and the previous holder's late one. Argument: PostgreSQL's address."""

import sys

import psycopg

import pauses

host, port = sys.argv[1].split(":")
db, rival = (psycopg.connect(host=host, port=port, user="postgres", autocommit=True) for _ in "ab")
db.execute("DROP TABLE IF EXISTS leases, report")
db.execute("CREATE TABLE leases (name text PRIMARY KEY, version bigint)")
db.execute("INSERT INTO leases VALUES ('report', 34), ('other', 33)")
db.execute("CREATE TABLE report (id int PRIMARY KEY, body text)")


# shown, with psycopg
def write(db, id, body, token):
    """Returns False if a later holder took over. Requires autocommit."""
    # Keep this a single statement: a client that pauses inside
    # a transaction keeps its row lock and blocks every takeover.
    written = db.execute("""
        WITH mine AS (SELECT FROM leases
            WHERE name = 'report' AND version = %s FOR SHARE)
        INSERT INTO report (id, body) SELECT %s, %s FROM mine
        ON CONFLICT (id) DO UPDATE SET body = excluded.body""", [token, id, body])
    return written.rowcount == 1
# end


def read(db):
    return db.execute("SELECT body FROM report").fetchone()[0]


def take_over():
    rival.execute("UPDATE leases SET version = 34 WHERE name = 'report'")
    return write(rival, 1, read(rival) + "b", 34)


print(int(write(db, 1, "new", 34)), int(write(db, 1, "old", 33)))
pauses.check_updates(
    lambda: db.execute("UPDATE leases SET version = 33; UPDATE report SET body = ''"),
    lambda: write(db, 1, read(db) + "a", 33),
    take_over,
    lambda: read(db))
