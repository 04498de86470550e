"""When does a server notice that a holder is gone? Argument: PostgreSQL's address."""

import sys
import time

import psycopg

host, port = sys.argv[1].split(":")
server = f"host={host} port={port} user=postgres dbname=postgres"


def kept_after_death(last_statement):
    holder = psycopg.connect(server, autocommit=True)
    holder.execute("SELECT pg_advisory_lock(1)")
    if last_statement:
        holder.pgconn.send_query(last_statement)
        time.sleep(0.1)
    holder.pgconn.finish()  # as the operating system does for a process that was killed
    died = time.monotonic()
    with psycopg.connect(server, autocommit=True) as successor:
        successor.execute("SELECT pg_advisory_lock(1)")
    return time.monotonic() - died


idle, busy = kept_after_death(None), kept_after_death(b"SELECT pg_sleep(2)")
print(
    f"A holder that died between two statements kept the lock for {idle:.1f} s; one that died "
    f"during a 2 s statement, for {busy:.1f} s"
)
