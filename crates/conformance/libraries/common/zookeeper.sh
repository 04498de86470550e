# shellcheck shell=bash
# A ZooKeeper server, run from the jars of the suite's driver. CONFIG may hold more lines of zoo.cfg.

server() {
  # All relays connect from one address, so the limit on connections per address is off.
  printf '%s\n' "dataDir=$DATA" "clientPort=$PORT" clientPortAddress=127.0.0.1 maxClientCnxns=0 \
    admin.enableServer=false "${CONFIG:-}" >"$DATA/zoo.cfg"
  run_java org.apache.zookeeper.server.ZooKeeperServerMain "$DATA/zoo.cfg"
}

is_ready() {
  exec 3<>"/dev/tcp/127.0.0.1/$PORT"
  echo srvr >&3
  timeout 2 grep -q '^Mode:' <&3
}
