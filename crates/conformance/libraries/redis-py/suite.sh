# shellcheck shell=bash
source "$LIBRARIES/common/redis.sh"
CLIENT_VERSION=8.2.1

install() {
  conda_tool redis-server "$REDIS_VERSION"
  build_python "redis==$CLIENT_VERSION"
}

describe() { description Redis "$REDIS_VERSION" "redis-py $CLIENT_VERSION"; }

driver() { run_python "$@"; }
