"""Writes to PostgreSQL only while the lease row is held. Prints whether each write was applied:
the holder's, and the previous holder's late one. Argument: PostgreSQL's address."""

import sys

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres", autocommit=True)
db.execute("CREATE TABLE my_lease (expires timestamptz, version bigint)")
db.execute("INSERT INTO my_lease VALUES (clock_timestamp() + interval '30 s', 34)")
db.execute("CREATE TABLE my_report (body text)")
db.execute("INSERT INTO my_report VALUES ('')")


# shown, with psycopg
def write(body, token):
    """Writes if this token's lease is still valid. The row lock blocks a takeover."""
    with db.transaction():
        mine = db.execute("""SELECT FROM my_lease
            WHERE version = %s AND expires > clock_timestamp() FOR UPDATE""", [token])
        if mine.rowcount == 1:
            db.execute("UPDATE my_report SET body = %s", [body])
        return mine.rowcount == 1
# end


print(int(write("new", 34)), int(write("old", 33)))
