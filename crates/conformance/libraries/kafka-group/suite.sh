# shellcheck shell=bash
source "$LIBRARIES/common/kafka.sh"

install_templates() { maven_artifacts tools "org.apache.kafka:kafka-tools:$KAFKA_VERSION"; }

describe() { description Kafka "$KAFKA_VERSION" "kafka-clients $KAFKA_VERSION (consumer)"; }

driver() { run_kafka_driver ConsumerDriver "$@"; }
