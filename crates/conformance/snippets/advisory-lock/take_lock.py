"""Takes an advisory lock and prints a fencing token for it. Argument: PostgreSQL's address."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("CREATE SEQUENCE IF NOT EXISTS report_fence")
# shown, with psycopg
db.execute("SELECT pg_advisory_lock(hashtext('report'))")
token = db.execute("SELECT nextval('report_fence')").fetchone()[0]
# end
print(token)
