# shellcheck shell=bash
# The last Kafka series that elects its controller in ZooKeeper, and the ZooKeeper that it ships.
KAFKA_VERSION=3.9.2
ZOOKEEPER_VERSION=3.8.4

install() {
  build_java "org.apache.kafka:kafka_2.13:$KAFKA_VERSION" "org.apache.zookeeper:zookeeper:$ZOOKEEPER_VERSION"
  rm -rf "$BUILD/logs"
}

describe() { description ZooKeeper "$ZOOKEEPER_VERSION" "Kafka $KAFKA_VERSION (controller)"; }

server() {
  printf '%s\n' "dataDir=$DATA" "clientPort=$PORT" clientPortAddress=127.0.0.1 maxClientCnxns=0 \
    admin.enableServer=false >"$DATA/zoo.cfg"
  run_java org.apache.zookeeper.server.ZooKeeperServerMain "$DATA/zoo.cfg"
}

is_ready() {
  exec 3<>"/dev/tcp/127.0.0.1/$PORT"
  echo srvr >&3
  timeout 2 grep -q Mode <&3
}

driver() { run_java "-Djava.io.tmpdir=$BUILD/logs" ControllerDriver "$@"; }
