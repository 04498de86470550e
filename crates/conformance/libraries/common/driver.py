"""The driver protocol, and writes to PostgreSQL."""

import os
import sys
import time

import psycopg

settings = dict(argument.split("=", 1) for argument in sys.argv[1:])


def seconds(key, default):
    """Returns a duration setting, or None if it is `never`."""
    value = settings.get(key)
    return default if value is None else None if value == "never" else int(value) / 1000


def report(line):
    # One system call per line, because other threads report events.
    os.write(1, f"{line}\n".encode())


def serve(client):
    """Executes commands until the input ends.

    `client` has the attribute `token` and the methods `acquire(waits)`, `is_held()`, `release()`,
    `write_guarded(value, sends_token)` and `inject(fault)`. `acquire` and `write_guarded` return
    the line to print. A client that supports the `version` check also has `read()`."""
    db = psycopg.connect(f"postgres://postgres@{settings['storage']}", autocommit=True)
    db.execute("INSERT INTO report (id) VALUES (%s) ON CONFLICT DO NOTHING", [settings["lock"]])
    report("ready")
    for line in sys.stdin:
        report(execute(client, db, line.split()))


def execute(client, db, command):
    match command:
        case ["acquire" | "try_acquire" as step]:
            return client.acquire(waits=step == "acquire")
        case ["check"]:
            return "held" if client.is_held() else "not-held"
        case ["write", value, token, _] if settings.get("check") in ("lock-key", "version"):
            return client.write_guarded(value, sends_token=token == "own")
        case ["write", value, _, key]:
            return "accepted" if write(db, client.token, value, key) else "rejected"
        case ["read"]:
            client.read()
        case ["release"]:
            client.release()
        case ["fault", name]:
            client.inject(name)
        case ["work", milliseconds]:
            work(int(milliseconds) / 1000)
        case _:
            raise ValueError(f"unknown command {command}")
    return "done"


def work(left):
    """Sleeps in short slices, so that the time spent in a pause does not count."""
    while left > 0:
        start = time.monotonic()
        time.sleep(min(left, 0.1))
        left -= min(time.monotonic() - start, 0.2)


def write(db, token, value, key):
    if settings.get("check") == "idempotency-key":
        return charge(db, f"{settings['lock']}/{key}", value)
    fence = token if settings.get("check") == "token" else 0
    return update(db, settings["lock"], fence, lambda body: value)


# snippet: Check it in a database
def update(db, id, token, change):
    """Returns False if a later holder has taken over. Requires autocommit."""
    # The read raises the fence, so no earlier holder can write after it.
    (body,) = db.execute("""UPDATE report SET fence = GREATEST(fence, %s)
        WHERE id = %s RETURNING body""", [token, id]).fetchone()
    return db.execute("UPDATE report SET body = %s WHERE id = %s AND fence = %s",
                      [change(body), id, token]).rowcount == 1
# end


# snippet: Without tokens: an idempotency key
def charge(db, invoice, note):
    """Returns False if the invoice was already charged. Requires autocommit."""
    # The key identifies the effect, not the attempt.
    return db.execute("""INSERT INTO charge (key, note) VALUES (%s, %s)
        ON CONFLICT (key) DO NOTHING""", [invoice, note]).rowcount == 1
# end
