# shellcheck shell=bash
source "$LIBRARIES/common/redis.sh"
CLIENT_VERSION=5.0.0-beta.2
IOREDIS_VERSION=6.2.0

install() {
  conda_tool redis-server "$REDIS_VERSION"
  build_node "redlock@$CLIENT_VERSION" "ioredis@$IOREDIS_VERSION"
}

describe() { description Redis "$REDIS_VERSION" "node-redlock $CLIENT_VERSION on ioredis $IOREDIS_VERSION" 5; }

driver() { run_node "$@"; }
