# shellcheck shell=bash
source "$LIBRARIES/common/kafka.sh"

describe() { description Kafka "$KAFKA_VERSION" "kafka-clients $KAFKA_VERSION (consumer)"; }

driver() { run_kafka_driver ConsumerDriver "$@"; }
