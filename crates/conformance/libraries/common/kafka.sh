# shellcheck shell=bash
# A single Kafka node in KRaft mode. CONFIG may hold more KEY=VALUE pairs, separated by spaces.
KAFKA_VERSION=4.4.0
BROKER=$TOOLS/libraries/kafka

install() {
  BUILD=$BROKER maven_artifacts server "org.apache.kafka:kafka_2.13:$KAFKA_VERSION"
  build_java "org.apache.kafka:kafka-clients:$KAFKA_VERSION"
}

# hosts_option ADDRESS: prints a JVM option that resolves the broker's advertised name to ADDRESS.
hosts_option() {
  mkdir -p "$BUILD/hosts"
  printf '%s kafka.test\n127.0.0.1 localhost %s\n' "$1" "$HOSTNAME" >"$BUILD/hosts/$$"
  mv "$BUILD/hosts/$$" "$BUILD/hosts/$1"
  echo "-Djdk.net.hosts.file=$BUILD/hosts/$1"
}

server() {
  local config=$DATA/server.properties
  local broker=("${JAVA[@]}" -Xmx512m "$(hosts_option 127.0.0.1)" -cp "$BROKER/server/*")
  # The initial rebalance delay is zero, as in the configuration file that Kafka ships.
  cat >"$config" <<EOF
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:$PORT,CONTROLLER://127.0.0.1:$((PORT + 1))
advertised.listeners=PLAINTEXT://kafka.test:$PORT
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:$((PORT + 1))
log.dirs=$DATA/topics
log.cleaner.dedupe.buffer.size=2097152
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
group.initial.rebalance.delay.ms=0
EOF
  tr ' ' '\n' <<<"${CONFIG:-}" >>"$config"
  [ -d "$DATA/topics" ] || "${broker[@]}" kafka.tools.StorageTool format -t leaseline-conformance0 -c "$config"
  exec "${broker[@]}" kafka.Kafka "$config"
}

is_ready() { : <"/dev/tcp/127.0.0.1/$PORT"; }

# run_kafka_driver CLASS SETTING…: runs a driver that reaches the broker only through its relay.
run_kafka_driver() {
  [[ " $*" =~ \ address=([0-9.]+): ]]
  run_java "$(hosts_option "${BASH_REMATCH[1]}")" "$@"
}

harness() {
  # Unlike an argument, this also reaches the programs that the harness starts.
  JDK_JAVA_OPTIONS=$(hosts_option 127.0.0.1) TOOL_JARS=$BUILD/tools run_harness "$@"
}
