# shellcheck shell=bash
# A server from Debian's PostgreSQL package, which `./dev conformance` installs for every suite.
POSTGRESQL=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort --version-sort | tail -n1)

postgresql_version() { "$POSTGRESQL/postgres" --version | cut -d' ' -f3; }

# PostgreSQL refuses to run as root.
AS_OWNER=(setpriv --reuid postgres --regid postgres --clear-groups)
as_postgres() { (cd "$DATA" && "${AS_OWNER[@]}" "$@"); }

# The suite's schema.sql creates its tables. CONFIG may hold more lines of postgresql.conf.
server() {
  chown postgres "$DATA"
  cd "$DATA" || return
  if [ ! -d db ]; then
    as_postgres "$POSTGRESQL/initdb" --auth trust --no-sync db
    as_postgres "$POSTGRESQL/postgres" --single -j -D db postgres <"$SUITE/schema.sql"
    echo "${CONFIG:-}" >>db/postgresql.conf
  fi
  # Every driver may have a full connection pool. With mmap, a killed server leaves no files behind.
  "${AS_OWNER[@]}" "$POSTGRESQL/postgres" -D db -h 127.0.0.1 -p "$PORT" -k '' \
    -c max_connections=600 -c shared_buffers=16MB -c dynamic_shared_memory_type=mmap &
  # After SIGTERM alone, the server would wait for all clients to disconnect.
  trap 'kill -INT $!; wait' TERM
  wait
}

accepts_connections() { "$POSTGRESQL/pg_isready" --host 127.0.0.1 --port "$PORT" --username postgres; }

is_ready() { accepts_connections; }
