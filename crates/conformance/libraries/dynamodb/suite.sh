# shellcheck shell=bash
SERVER_VERSION=5.2.7
CLIENT_VERSION=1.4.0

install() {
  pip_tool moto "moto[server]==$SERVER_VERSION"
  build_java "com.amazonaws:dynamodb-lock-client:$CLIENT_VERSION"
}

describe() { description "moto (emulator)" "$SERVER_VERSION" "DynamoDB lock client $CLIENT_VERSION"; }

server() { exec "$TOOLS/moto/bin/python" -m moto.server --host 127.0.0.1 --port "$PORT"; }

is_ready() { : <"/dev/tcp/127.0.0.1/$PORT"; }

driver() { run_java DynamoDbDriver "$@"; }

# The emulator accepts any credentials.
harness() {
  AWS_ENDPOINT_URL=http://$2 AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=leaseline AWS_SECRET_ACCESS_KEY=$RANDOM run_harness "$@"
}
