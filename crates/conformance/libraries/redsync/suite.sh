# shellcheck shell=bash
source "$LIBRARIES/common/redis.sh"

install() {
  conda_tool redis-server "$REDIS_VERSION"
  build_go
}

describe() {
  local redsync go_redis
  redsync=$(go_version github.com/go-redsync/redsync/v4)
  go_redis=$(go_version github.com/redis/go-redis/v9)
  description Redis "$REDIS_VERSION" "redsync $redsync on go-redis $go_redis" 5
}

driver() { exec "$BUILD/driver" "$@"; }
