# shellcheck shell=bash
source "$LIBRARIES/common/postgresql.sh"
CLIENT_VERSION=3.2.12

install() { build_python "psycopg[binary]==$CLIENT_VERSION"; }

describe() { description PostgreSQL "$(postgresql_version)" "psycopg $CLIENT_VERSION"; }

driver() { run_python "$@"; }
