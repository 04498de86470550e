# shellcheck shell=bash
source "$LIBRARIES/common/zookeeper.sh"
# The last Kafka series that elects its controller in ZooKeeper, and the ZooKeeper that it ships.
KAFKA_VERSION=3.9.2
ZOOKEEPER_VERSION=3.8.4

install() {
  build_java "org.apache.kafka:kafka_2.13:$KAFKA_VERSION" "org.apache.zookeeper:zookeeper:$ZOOKEEPER_VERSION"
  rm -rf "$BUILD/logs"
}

describe() { description ZooKeeper "$ZOOKEEPER_VERSION" "Kafka $KAFKA_VERSION (controller)"; }

driver() { run_java "-Djava.io.tmpdir=$BUILD/logs" ControllerDriver "$@"; }
