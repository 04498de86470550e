"""Does a sequence roll back with its transaction? Argument: PostgreSQL's address."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("CREATE SEQUENCE fence")


def next_number():
    return db.execute("SELECT nextval('fence')").fetchone()[0]


first = next_number()
with db.transaction(force_rollback=True):
    next_number()
print(f"A sequence skips numbers and does not repeat them: {first}, then {next_number()} after a rollback")
