"""Charges a customer twice with one idempotency key, and prints whether each charge applied.
Argument: PostgreSQL's address."""

import sys

import psycopg

import pauses

host, port = sys.argv[1].split(":")
db, rival = (psycopg.connect(host=host, port=port, user="postgres", autocommit=True) for _ in "ab")
db.execute("DROP TABLE IF EXISTS charge")
db.execute("CREATE TABLE charge (key text PRIMARY KEY, cents int)")


# shown, with psycopg
def charge(db, invoice, cents):
    """Charges once, no matter who retries. Requires autocommit."""
    # The key identifies the effect, not the attempt.
    done = db.execute("""INSERT INTO charge (key, cents) VALUES (%s, %s)
        ON CONFLICT (key) DO NOTHING""", [invoice, cents])
    return done.rowcount == 1
# end


print(int(charge(db, "invoice 7", 900)), int(charge(db, "invoice 7", 900)))
for charged in pauses.races(
        lambda: db.execute("DELETE FROM charge"),
        lambda: charge(db, "invoice 7", 900),
        lambda: charge(rival, "invoice 7", 900)):
    assert sum(charged) == 1, charged
