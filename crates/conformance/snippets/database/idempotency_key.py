"""Charges a customer twice with one idempotency key, and prints whether each charge applied.
Argument: PostgreSQL's address."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("DROP TABLE IF EXISTS charge")
db.execute("CREATE TABLE charge (key text PRIMARY KEY, cents int)")


# shown, with psycopg
def charge(customer, month, cents):
    """Charges once, even if retried by anyone. The key identifies the effect, not the attempt."""
    done = db.execute(
        "INSERT INTO charge (key, cents) VALUES (%s, %s) ON CONFLICT (key) DO NOTHING",
        [f"{customer} {month}", cents])
    return done.rowcount == 1
# end


print(int(charge("customer 7", "2026-12", 900)), int(charge("customer 7", "2026-12", 900)))
