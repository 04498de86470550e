# shellcheck shell=bash
source "$LIBRARIES/common/zookeeper.sh"
SERVER_VERSION=3.9.6
CLIENT_VERSION=5.9.0

install() {
  # The server needs the last two, which ZooKeeper's POM leaves to its users.
  build_java "org.apache.zookeeper:zookeeper:$SERVER_VERSION" "org.apache.curator:curator-recipes:$CLIENT_VERSION" \
    io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5
}

describe() { description ZooKeeper "$SERVER_VERSION" "Curator $CLIENT_VERSION"; }

driver() { run_java CuratorDriver "$@"; }
