"""Charges a customer twice with one idempotency key, and prints how often that did something.
Argument: where PostgreSQL answers."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("DROP TABLE IF EXISTS charge")
db.execute("CREATE TABLE charge (key text PRIMARY KEY, cents int)")


# shown, with psycopg
def charge(customer, month, cents):
    """Charges once, whoever asks and however often. The key names the effect, not the attempt."""
    done = db.execute(
        "INSERT INTO charge (key, cents) VALUES (%s, %s) ON CONFLICT (key) DO NOTHING",
        [f"{customer} {month}", cents])
    return done.rowcount == 1
# end


print(int(charge("customer 7", "2026-12", 900)), int(charge("customer 7", "2026-12", 900)))
