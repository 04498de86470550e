# shellcheck shell=bash
source "$LIBRARIES/common/postgresql.sh"
CLIENT_VERSION=7.10.0
POOL_VERSION=7.0.2

install() {
  build_java "net.javacrumbs.shedlock:shedlock-provider-jdbc-template:$CLIENT_VERSION" "com.zaxxer:HikariCP:$POOL_VERSION"
}

describe() {
  description PostgreSQL "$(postgresql_version)" "ShedLock $CLIENT_VERSION (JdbcTemplate, HikariCP $POOL_VERSION)"
}

# The timestamps in the table have no time zone.
driver() { run_java -Duser.timezone=UTC ShedLockDriver "$@"; }
