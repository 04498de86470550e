"""Can a transaction compare a lease with now()? Argument: PostgreSQL's address."""

import sys
import time

import psycopg

host, port = sys.argv[1].split(":")
db = psycopg.connect(host=host, port=port, user="postgres")
expires = db.execute("SELECT clock_timestamp() + interval '100 ms'").fetchone()[0]
time.sleep(0.3)
by_now, by_clock = db.execute("SELECT %s > now(), %s > clock_timestamp()", [expires] * 2).fetchone()
labels = {True: "still valid", False: "over"}
print(f"0.2 s after a lease expired, in a transaction started earlier, it was {labels[by_now]} by now() "
      f"and {labels[by_clock]} by clock_timestamp()")
