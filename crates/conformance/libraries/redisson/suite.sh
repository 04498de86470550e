# shellcheck shell=bash
source "$LIBRARIES/common/redis.sh"
CLIENT_VERSION=4.8.0

install() {
  conda_tool redis-server "$REDIS_VERSION"
  build_java "org.redisson:redisson:$CLIENT_VERSION"
}

describe() { description Redis "$REDIS_VERSION" "Redisson $CLIENT_VERSION"; }

driver() { run_java RedissonDriver "$@"; }
