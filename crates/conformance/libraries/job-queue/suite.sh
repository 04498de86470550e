# shellcheck shell=bash
SERVER_VERSION=1.6.14
CLIENT_VERSION=1.44.5

install() {
  maven_artifacts server "org.elasticmq:elasticmq-server_2.13:$SERVER_VERSION"
  build_python "boto3==$CLIENT_VERSION"
}

describe() { description "ElasticMQ (SQS-compatible server)" "$SERVER_VERSION" "boto3 $CLIENT_VERSION"; }

# With PERSISTENT=true, the server keeps its messages on disk.
server() {
  exec "${JAVA[@]}" -Xmx256m -Drest-sqs.bind-hostname=127.0.0.1 -Drest-sqs.bind-port="$PORT" \
    -Dmessages-storage.enabled="${PERSISTENT:-false}" -Dmessages-storage.uri="jdbc:h2:$DATA/messages" \
    -Drest-stats.enabled=false -cp "$BUILD/server/*" org.elasticmq.server.Main
}

is_ready() { : <"/dev/tcp/127.0.0.1/$PORT"; }

driver() { run_python "$@"; }

# The server accepts any credentials.
harness() {
  AWS_ENDPOINT_URL=http://$2 AWS_DEFAULT_REGION=us-east-1 AWS_ACCESS_KEY_ID=leaseline AWS_SECRET_ACCESS_KEY=$RANDOM \
    run_harness "$@"
}
