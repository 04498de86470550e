"""The driver for Patroni. Each client is one Patroni process with its own PostgreSQL server.

PostgreSQL is already running when `acquire` starts Patroni: as the primary for the identity `A`, and
otherwise as a standby. Grants and losses are the decisions in Patroni's log, and a check asks
PostgreSQL whether it is the primary. A pause stops Patroni but not PostgreSQL, and a partition cuts
only the connections to etcd. Patroni has no token, so a grant reports the leader key's revision."""

import base64
import json
import os
import queue
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import urllib.request
from pathlib import Path

import psycopg

import driver
from driver import report, settings

PREFIX = f"/service/{settings['lock']}"
PROMOTED = re.compile("acquired session lock as a leader|promoted self to leader")
DEMOTED = re.compile(r"Demoting self \(.*\)")
REFUSED = re.compile("there is already a node named")

# Imports Patroni ahead of time, because that takes much longer than its first loop.
LAUNCHER = """
import patroni.__main__, patroni.api, patroni.config, patroni.dcs.etcd3, patroni.ha, patroni.validator
print(flush=True)
input()
patroni.__main__.main()
"""


def etcd(method, **fields):
    """Sends a request that bypasses the relay."""
    port = settings["address"].split(":")[1]
    body = {name: base64.b64encode(value.encode()).decode() for name, value in fields.items()}
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{port}/v3/kv/{method}", json.dumps(body).encode()) as response:
        return json.load(response)


def tool(name):
    return f"{settings['bin_dir']}/{name}"


def free_port(host):
    with socket.create_server((host, 0)) as listener:
        return listener.getsockname()[1]


class Node:
    token = None

    def __init__(self):
        # No other client listens on the relay's address.
        self.host = settings["address"].split(":")[0]
        self.port = free_port(self.host)
        self.directory = Path(tempfile.mkdtemp(prefix="leaseline-conformance-"))
        self.data = self.directory / "data"
        self.answers = queue.Queue()
        os.chdir(self.directory)
        # PostgreSQL leaves the driver's process group, so it has to be stopped separately.
        script = 'read _; "$0" stop --mode immediate --pgdata "$1/data" >/dev/null 2>&1; rm -rf "$1"'
        self.cleaner = subprocess.Popen(["sh", "-c", script, tool("pg_ctl"), self.directory],
                                        stdin=subprocess.PIPE, start_new_session=True)
        self.start_postgresql()
        self.register_cluster()
        self.patroni = subprocess.Popen([sys.executable, "-B", "-c", LAUNCHER, self.write_config()], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.patroni.stdout.readline()

    def start_postgresql(self):
        shutil.copytree(settings["template"], self.data)
        with open(self.data / "pg_hba.conf", "a") as rules:
            rules.write("host all all 127.0.0.0/8 trust\nhost replication all 127.0.0.0/8 trust\n")
        # Patroni delays its first loop by a second if it has to change a setting, or remove one
        # from postgresql.conf.
        (self.data / "postgresql.conf").write_text("")
        with open(self.data / "postgresql.auto.conf", "a") as config:
            # With mmap, a killed server leaves no files behind.
            config.write(f"""
                listen_addresses = '{self.host}'
                port = {self.port}
                cluster_name = '{settings["lock"]}'
                unix_socket_directories = ''
                wal_log_hints = on
                wal_keep_size = 128MB
                shared_buffers = 1MB
                dynamic_shared_memory_type = mmap
                fsync = off
                """)
        if settings["identity"] != "A":
            (self.data / "standby.signal").touch()
        subprocess.run([tool("pg_ctl"), "start", "--silent", "--pgdata", self.data, "--log", "postgresql.log"],
                       stdin=subprocess.DEVNULL, check=True)

    def register_cluster(self):
        """Stores what Patroni's bootstrap would have left in etcd."""
        with self.connect() as db:
            (system_id,) = db.execute("SELECT system_identifier FROM pg_control_system()").fetchone()
        timing = {key: int(settings[key]) for key in ("ttl", "loop_wait", "retry_timeout") if key in settings}
        etcd("put", key=f"{PREFIX}/initialize", value=str(system_id))
        # A standby would have to wait a full loop for its replication slot.
        config = {**timing, "postgresql": {"use_slots": False}}
        etcd("put", key=f"{PREFIX}/config", value=json.dumps(config))

    def write_config(self):
        api = f"{self.host}:{free_port(self.host)}"
        database = f"{self.host}:{self.port}"
        user = {"username": "postgres"}
        path = self.directory / "patroni.yml"
        path.write_text(json.dumps({
            "scope": settings["lock"],
            "name": settings["identity"],
            "restapi": {"listen": api, "connect_address": api},
            # Otherwise, Patroni would ask etcd for its address and bypass the relay.
            "etcd3": {"hosts": settings["address"], "use_proxies": True},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": database,
                "connect_address": database,
                "data_dir": str(self.data),
                "bin_dir": settings["bin_dir"],
                "pgpass": str(self.directory / "pgpass"),
                "authentication": {"superuser": user, "replication": user},
            },
        }))
        return path

    def connect(self):
        return psycopg.connect(host=self.host, port=self.port, user="postgres")

    def acquire(self, waits):
        print(file=self.patroni.stdin, flush=True)
        threading.Thread(target=self.follow_log, daemon=True).start()
        return self.answers.get()

    def follow_log(self):
        has_led = False
        is_leading = False
        lines = []
        for line in self.patroni.stdout:
            lines.append(line)
            if PROMOTED.search(line) and not is_leading:
                (key,) = etcd("range", key=f"{PREFIX}/leader")["kvs"]
                answer = f"granted {key['create_revision']}"
                if has_led:
                    report(f"event {answer}")
                else:
                    self.answers.put(answer)
                has_led = is_leading = True
            elif (demotion := DEMOTED.search(line)) and is_leading:
                is_leading = False
                report(f"event lost # {demotion[0]}")
            elif REFUSED.search(line):
                return self.answers.put("denied # already a node with this name")
        if self.patroni.wait() > 0:
            sys.stderr.writelines(lines)
            os._exit(1)

    def is_held(self):
        try:
            with self.connect() as db:
                return db.execute("SELECT NOT pg_is_in_recovery()").fetchone()[0]
        except psycopg.OperationalError:
            return False

    def release(self):
        self.patroni.terminate()
        self.patroni.wait()


class Operator:
    def inject(self, fault):
        assert fault == "evict", fault
        etcd("deleterange", key=f"{PREFIX}/leader")


driver.serve(Operator() if settings["identity"] == "operator" else Node())
