"""Writes into PostgreSQL only while the lease row is held. Prints how many of two writes were applied:
the holder's, and a late one of the holder before. Argument: where PostgreSQL answers."""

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
    """Writes if the lease is still the one of this token. The lock keeps others from taking it."""
    with db.transaction():
        mine = db.execute("""SELECT FROM my_lease
            WHERE version = %s AND expires > clock_timestamp() FOR UPDATE""", [token])
        if mine.rowcount == 1:
            db.execute("UPDATE my_report SET body = %s", [body])
        return mine.rowcount == 1
# end


print(int(write("new", 34)), int(write("old", 33)))
