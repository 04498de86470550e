import sys

import psycopg

ADD_COLUMN, READ, WRITE, _ = """
# template: fence.sql
""".split(";")

# A raw cursor takes parameters such as $1.
db = psycopg.connect(f"postgresql://postgres@{sys.argv[1]}", autocommit=True, cursor_factory=psycopg.RawCursor)
db.execute("INSERT INTO report VALUES ('report', 'empty')")
db.execute(ADD_COLUMN)


def read(token):
    print(f"{token} reads", *db.execute(READ, ["report", token]).fetchone() or ["0 rows"])


def write(token):
    print(f"{token} writes", db.execute(WRITE, ["report", token, f"from-{token}"]).rowcount)


# Blind writes. The holder may write more than once.
write(2)
write(2)
write(1)
# A later holder reads between an earlier holder's read and write.
read(3)
read(4)
write(3)
read(3)
write(4)
read(4)
