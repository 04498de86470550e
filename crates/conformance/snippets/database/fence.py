"""Writes with fencing tokens to PostgreSQL and prints how many rows each write changed.
Arguments: PostgreSQL's address, then the tokens."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("DROP TABLE IF EXISTS report")
db.execute("CREATE TABLE report (id int PRIMARY KEY, body text, fence bigint NOT NULL)")
db.execute("INSERT INTO report VALUES (1, '', 0)")


# shown, with psycopg
def write(body, token):
    """Writes unless a later holder has written. Returns False if the lock was lost."""
    changed = db.execute(
        "UPDATE report SET body = %s, fence = %s WHERE id = %s AND fence <= %s",
        [body, token, 1, token])
    return changed.rowcount == 1
# end


print(*(int(write(f"with token {token}", int(token))) for token in sys.argv[2:]))
