# shellcheck shell=bash
SERVER_VERSION=3.9.6
CLIENT_VERSION=5.9.0

install() {
  # The server needs the last two, which ZooKeeper's POM leaves to its users.
  build_java "org.apache.zookeeper:zookeeper:$SERVER_VERSION" "org.apache.curator:curator-recipes:$CLIENT_VERSION" \
    io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5
}

describe() { description ZooKeeper "$SERVER_VERSION" "Curator $CLIENT_VERSION"; }

server() {
  # All relays connect from one address, so the limit on connections per address is off.
  printf '%s\n' "dataDir=$DATA" "clientPort=$PORT" clientPortAddress=127.0.0.1 maxClientCnxns=0 \
    admin.enableServer=false >"$DATA/zoo.cfg"
  run_java org.apache.zookeeper.server.ZooKeeperServerMain "$DATA/zoo.cfg"
}

is_ready() {
  exec 3<>"/dev/tcp/127.0.0.1/$PORT"
  echo srvr >&3
  timeout 2 grep -q '^Mode:' <&3
}

driver() { run_java CuratorDriver "$@"; }
