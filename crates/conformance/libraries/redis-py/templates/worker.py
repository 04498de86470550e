"""Adds 1 to a counter. See "Real pauses" in the libraries' README."""

import os
import signal
import sys

import psycopg

url = f"redis://{sys.argv[1]}"


def reach(point):
    if point == os.environ["STOP_AT"]:
        os.environ["STOP_AT"] = ""
        print(os.getpid(), flush=True)
        signal.raise_signal(signal.SIGSTOP)


def execute(name, **values):
    with psycopg.connect(os.environ["DATABASE"], autocommit=True) as db:
        cursor = db.execute(os.environ[name], {"id": "example", **values})
        return cursor.fetchone() if name == "READ" else cursor.rowcount


def run_job():
    while True:
        reach("before-read")
        row = execute("READ")
        reach("before-write")
        if execute("WRITE", body=str(int(row[0]) + 1), version=row[-1]):
            return reach("after-write")


# template: Take the lock
