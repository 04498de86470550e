"""Runs the billing job in two workers, and prints the provider's numbers of requests and charges."""

import os
import signal
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from multiprocessing import get_context
from threading import Thread

url = f"redis://{sys.argv[1]}"
processes = get_context("fork")
has_looked = processes.Event()
requests = []
charges = []


class Provider(BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"paid" if charges else b"due")

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        key = self.headers["Idempotency-Key"]
        requests.append(key)
        if key is None or key not in charges:
            charges.append(key)


def send(request):
    lines = [line for line in request.split("\n") if not line.startswith("#")]
    with socket.create_connection(provider.server_address) as connection:
        connection.sendall("\r\n".join(lines).encode())
        return connection.makefile().read()


def work(stops):
    def run_job():
        if send("GET /v1/charges HTTP/1.1\n\n") == "paid":
            return
        has_looked.set()
        time.sleep(float(os.environ["WORK_SECONDS"]))
        if stops:
            signal.raise_signal(signal.SIGSTOP)
        send(os.environ["REQUEST"])

    # template: Take the lock


def work_second():
    has_looked.wait()
    work(stops=False)


provider = HTTPServer(("127.0.0.1", 0), Provider)
first = processes.Process(target=work, kwargs={"stops": True})
second = processes.Process(target=work_second)
first.start()
second.start()
Thread(target=provider.serve_forever, daemon=True).start()

os.waitpid(first.pid, os.WUNTRACED)
time.sleep(int(os.environ["PAUSE_MILLIS"]) / 1000)
os.kill(first.pid, signal.SIGCONT)
for worker in first, second:
    worker.join()
    assert worker.exitcode == 0
print([len(requests), len(charges)])
