"""Takes a lease row in PostgreSQL and prints its fencing token. Argument: its address."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("CREATE TABLE IF NOT EXISTS report_lease (holder text, expires timestamptz, version bigint)")
if db.execute("SELECT FROM report_lease").rowcount == 0:
    db.execute("INSERT INTO report_lease VALUES ('', '-infinity', 0)")
# shown, with psycopg
row = db.execute("""
    UPDATE report_lease SET holder = %s, version = version + 1,
        expires = clock_timestamp() + interval '30 s'
    WHERE expires <= clock_timestamp()
    RETURNING version""", ["client A"]).fetchone()
if row is None:
    sys.exit("another client holds the lease")
token = row[0]
# end
print(token)
db.execute("UPDATE report_lease SET expires = '-infinity'")
