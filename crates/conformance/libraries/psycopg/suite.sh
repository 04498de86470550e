# shellcheck shell=bash
source "$LIBRARIES/common/postgresql.sh"
CLIENT_VERSION=3.2.12

install() { build_python "psycopg[binary]==$CLIENT_VERSION"; }

describe() { description PostgreSQL "$(postgresql_version)" "psycopg $CLIENT_VERSION"; }

driver() { run_python "$@"; }

# An immediate shutdown writes nothing more to disk, so the next start runs crash recovery.
crash_recovery() { as_postgres "$POSTGRESQL/pg_ctl" stop -D "$DATA/db" -m immediate; }

# Replaces the primary with a replica that has received nothing since its base backup.
failover() {
  crash_recovery
  rm -r "$DATA/db"
  mv "$DATA/replica" "$DATA/db"
}

# With HAS_REPLICA, the base backup is taken before the first client connects.
is_ready() {
  accepts_connections || return
  [ -z "${HAS_REPLICA:-}" ] || [ -e "$DATA/backed-up" ] || {
    as_postgres "$POSTGRESQL/pg_basebackup" -h 127.0.0.1 -p "$PORT" -D "$DATA/replica" -c fast -N &&
      touch "$DATA/backed-up"
  }
}
