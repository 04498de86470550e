"""Updates a row in PostgreSQL with fencing tokens and prints whether each update was applied.
Arguments: PostgreSQL's address, the newer token, then the older token."""

import sys

import psycopg

import pauses

host, port = sys.argv[1].split(":")
db, rival = (psycopg.connect(host=host, port=port, user="postgres", autocommit=True) for _ in "ab")
db.execute("DROP TABLE IF EXISTS report")
db.execute("CREATE TABLE report (id int PRIMARY KEY, body text, fence bigint NOT NULL)")
db.execute("INSERT INTO report VALUES (1, '', 0)")


# shown, with psycopg
def update(db, id, token, change):
    """Returns False if a later holder took over. Requires autocommit."""
    # The read raises the fence, so no earlier holder can write after it.
    row = db.execute("""UPDATE report SET fence = GREATEST(fence, %s)
        WHERE id = %s RETURNING body""", [token, id]).fetchone()
    if row is None:
        raise KeyError(id)
    written = db.execute("""UPDATE report SET body = %s
        WHERE id = %s AND fence = %s""", [change(row[0]), id, token])
    return written.rowcount == 1
# end


new, old = map(int, sys.argv[2:])
print(*(int(update(db, 1, token, str.upper)) for token in [new, old]))
pauses.check_updates(
    lambda: db.execute("UPDATE report SET body = '', fence = 0"),
    lambda: update(db, 1, old, lambda body: body + "a"),
    lambda: update(rival, 1, new, lambda body: body + "b"),
    lambda: db.execute("SELECT body FROM report").fetchone()[0])
try:
    update(db, 2, new, str.upper)
    sys.exit("a missing row must be an error")
except KeyError:
    pass
