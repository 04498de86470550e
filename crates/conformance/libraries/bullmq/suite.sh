# shellcheck shell=bash
source "$LIBRARIES/common/redis.sh"
CLIENT_VERSION=6.9.0
IOREDIS_VERSION=6.2.0

install() {
  conda_tool redis-server "$REDIS_VERSION"
  build_node "bullmq@$CLIENT_VERSION" "ioredis@$IOREDIS_VERSION"
}

describe() { description Redis "$REDIS_VERSION" "BullMQ $CLIENT_VERSION on ioredis $IOREDIS_VERSION"; }

driver() { run_node "$@"; }
