"""The driver for PostgreSQL's advisory lock, through psycopg."""

import zlib
from contextlib import suppress
from functools import cached_property

import psycopg

import driver
from driver import settings

KEY = zlib.crc32(settings["lock"].encode())


# snippet: Write on the lock's connection
def write(connection, id, body):
    """Returns False if the lock is lost. Use the connection that ran pg_advisory_lock,
    with autocommit. Never retry on a new connection, which would not hold the lock."""
    try:
        connection.execute("""INSERT INTO report VALUES (%s, %s)
            ON CONFLICT (id) DO UPDATE SET body = excluded.body""", [id, body])
        return True
    except psycopg.OperationalError:
        return False  # the write may have been applied before the connection closed
# end


def whole_seconds(key):
    return key in settings and int(driver.seconds(key, None))


class Client:
    token = None

    @cached_property
    def connection(self):
        """Connects at the program's first step."""
        server = {"idle_session_timeout": settings.get("idle_timeout"),
                  "tcp_keepalives_idle": whole_seconds("tcp_keepalives_idle"),
                  "tcp_keepalives_interval": whole_seconds("tcp_keepalives_interval"),
                  "tcp_keepalives_count": settings.get("tcp_keepalives_count")}
        options = " ".join(f"-c {name}={value}" for name, value in server.items() if value)
        return psycopg.connect(f"postgres://postgres@{settings['address']}",
                               autocommit=settings.get("autocommit") == "true",
                               application_name=settings["identity"], options=options)

    def query(self, sql, *parameters):
        return self.connection.execute(sql, parameters).fetchone()[0]

    def acquire(self, waits):
        try:
            if waits:
                self.query("SELECT pg_advisory_lock(%s)", KEY)
            elif not self.query("SELECT pg_try_advisory_lock(%s)", KEY):
                return "denied"
            if settings.get("sequence") == "yes":
                self.token = self.query("SELECT nextval('fence')")
        except psycopg.OperationalError as error:
            return f"denied # {type(error).__name__}"
        return "granted" if self.token is None else f"granted {self.token}"

    def is_held(self):
        return not self.connection.closed

    def release(self):
        with suppress(psycopg.OperationalError):
            self.query("SELECT pg_advisory_unlock(%s)", KEY)

    def write_guarded(self, value, sends_token):
        if not write(self.connection, settings["lock"], value):
            return "rejected"
        # Without autocommit, the row would stay locked. A session-level lock outlives the commit.
        self.connection.commit()
        return "accepted"

    def inject(self, fault):
        assert fault == "admin-release", fault
        self.query("""SELECT pg_terminate_backend(pid) FROM pg_locks
            WHERE locktype = 'advisory' AND granted AND objid::bigint = %s""", KEY)


driver.serve(Client())
