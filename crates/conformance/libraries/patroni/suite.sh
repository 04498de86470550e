# shellcheck shell=bash
source "$LIBRARIES/common/etcd.sh"
PATRONI_VERSION=4.1.5
POSTGRESQL_VERSION=18.6
POSTGRESQL=$TOOLS/postgresql/bin

# PostgreSQL refuses to run as root.
AS_OWNER=()
if [ "$(id -u)" = 0 ]; then AS_OWNER=(setpriv --reuid postgres --regid postgres --clear-groups); fi

install() {
  conda_tool etcd "$ETCD_VERSION"
  conda_tool postgresql "$POSTGRESQL_VERSION"
  # The user postgres may be unable to run a Python in root's home directory.
  PATH=/usr/bin:$PATH build_python "patroni[etcd3]==$PATRONI_VERSION"
  "${AS_OWNER[@]}" test -x "$POSTGRESQL/initdb" || fail "the user postgres must be able to read $TOOLS."
  # Every node starts from a copy of this data directory, so that all belong to one cluster.
  rm -rf "$BUILD/template"
  mkdir "$BUILD/template"
  if [ "$(id -u)" = 0 ]; then chown postgres "$BUILD/template"; fi
  "${AS_OWNER[@]}" "$POSTGRESQL/initdb" --username postgres --auth trust --no-sync --wal-segsize 1 \
    "$BUILD/template" >/dev/null
}

describe() {
  local client="Patroni $PATRONI_VERSION"
  # The template runs without PostgreSQL.
  [ $# -gt 0 ] || client+=" with PostgreSQL $POSTGRESQL_VERSION"
  description etcd "$ETCD_VERSION" "$client"
}

driver() {
  PYTHONPATH=$LIBRARIES/common exec "${AS_OWNER[@]}" "$BUILD/python/bin/python" -B "$SUITE/main.py" \
    "bin_dir=$POSTGRESQL" "template=$BUILD/template" "$@"
}
