# shellcheck shell=bash
source "$LIBRARIES/common/postgresql.sh"
CLIENT_VERSION=7.10.0
POOL_VERSION=7.0.2

install() {
  build_java "net.javacrumbs.shedlock:shedlock-provider-jdbc-template:$CLIENT_VERSION" "com.zaxxer:HikariCP:$POOL_VERSION"
}

install_templates() { maven_artifacts templates "net.javacrumbs.shedlock:shedlock-spring:$CLIENT_VERSION"; }

describe() {
  local provider=JdbcTemplate
  # The template runs without a connection pool.
  [ $# -gt 0 ] || provider+=", HikariCP $POOL_VERSION"
  description PostgreSQL "$(postgresql_version)" "ShedLock $CLIENT_VERSION ($provider)"
}

# The timestamps in the table have no time zone.
driver() { run_java -Duser.timezone=UTC ShedLockDriver "$@"; }
