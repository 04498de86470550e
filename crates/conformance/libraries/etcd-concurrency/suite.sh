# shellcheck shell=bash
source "$LIBRARIES/common/etcd.sh"

install() {
  conda_tool etcd "$ETCD_VERSION"
  build_go
}

describe() { description etcd "$ETCD_VERSION" "clientv3/concurrency $(go_version go.etcd.io/etcd/client/v3)"; }

driver() { exec "$BUILD/driver" "$@"; }
