"""May a transaction compare a lease with now()? Argument: where PostgreSQL answers."""

import sys
import time

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres")
expires = db.execute("SELECT clock_timestamp() + interval '100 ms'").fetchone()[0]
time.sleep(0.3)
by_now, by_clock = db.execute("SELECT %s > now(), %s > clock_timestamp()", [expires] * 2).fetchone()
says = {True: "still valid", False: "over"}
print(f"0.2 s after a lease's end, in a transaction that began before, it was {says[by_now]} by now() "
      f"and {says[by_clock]} by clock_timestamp()")
