import sys

import psycopg

conninfo = f"postgresql://postgres@{sys.argv[1]}"
observer = psycopg.connect(conninfo, autocommit=True)
observer.execute("""DROP TABLE report;
# template: Run once in the lock's database
""")


def count_locks():
    return observer.execute("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'").fetchone()[0]


def run_job(conn, token=None):
    print("locks", count_locks())
    print("transaction", conn.info.transaction_status.name)
    # Where the server has no value of its own, it would report the machine's.
    for name, value in conn.execute("""SELECT name, current_setting(name) FROM pg_settings
            WHERE name ~ '^(idle_session|tcp_keepalives)' AND source <> 'default' ORDER BY name"""):
        print(name, value)
    # with: token
    print("token", token)
    # end
    # with: lock-key
    write(conn, "new")
    observer.execute("SELECT pg_terminate_backend(%s, 5000)", [conn.info.backend_pid])
    try:
        write(conn, "old")
    except psycopg.OperationalError:
        print("rejected, leaving", *observer.execute("SELECT body FROM report").fetchone())
    # end


# template: Take the lock
