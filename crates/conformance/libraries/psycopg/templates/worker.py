"""Adds 1 to a counter. See "Real pauses" in the libraries' README."""

import os
import signal
import sys

import psycopg

conninfo = f"postgresql://postgres@{sys.argv[1]}"
is_done = False


def reach(point):
    if point == os.environ["STOP_AT"]:
        os.environ["STOP_AT"] = ""
        print(os.getpid(), flush=True)
        signal.raise_signal(signal.SIGSTOP)


def execute(name, **values):
    with psycopg.connect(os.environ["DATABASE"], autocommit=True) as db:
        cursor = db.execute(os.environ[name], {"id": "example", **values})
        return cursor.fetchone() if name == "READ" else cursor.rowcount


def run_job(conn, token=None):
    global is_done
    reach("before-read")
    row = execute("READ", token=token)
    reach("before-write")
    is_done = row and execute("WRITE", body=str(int(row[0]) + 1), token=token)
    reach("after-write")


while not is_done:
    # template: Take the lock
    pass
