"""Takes a lease row in PostgreSQL and prints its fencing token. Argument: its address."""

import sys

import psycopg

import pauses

host, port = sys.argv[1].split(":")
db, rival = (psycopg.connect(host=host, port=port, user="postgres", autocommit=True) for _ in "ab")
db.execute("""CREATE TABLE IF NOT EXISTS leases
    (name text PRIMARY KEY, expires timestamptz, version bigint)""")
db.execute("INSERT INTO leases VALUES ('other', '-infinity', 0) ON CONFLICT DO NOTHING")


# shown, with psycopg
def acquire(db, name):
    """Returns the token, or None if the lease is held. Requires autocommit."""
    row = db.execute("""
        INSERT INTO leases (name, version, expires)
        VALUES (%s, 1, clock_timestamp() + interval '30 s')
        ON CONFLICT (name) DO UPDATE
        SET version = leases.version + 1, expires = excluded.expires
        WHERE leases.expires <= clock_timestamp()
        RETURNING version""", [name]).fetchone()
    return row and row[0]  # never delete the row: that resets the token
# end


def expire():
    rival.execute("UPDATE leases SET expires = '-infinity'")


print(acquire(db, "report"))
expire()
pauses.check_tokens(lambda: acquire(db, "race"), lambda: acquire(rival, "race"), expire)
assert db.execute("SELECT version FROM leases WHERE name = 'other'").fetchone() == (0,)
