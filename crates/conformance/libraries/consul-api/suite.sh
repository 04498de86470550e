# shellcheck shell=bash
CONSUL_VERSION=1.7.3

install() {
  conda_tool consul "$CONSUL_VERSION"
  build_go
}

describe() { description Consul "$CONSUL_VERSION" "consul/api $(go_version github.com/hashicorp/consul/api)"; }

# All connections come from one address, so the limit per client has to be raised.
server() {
  exec "$TOOLS/consul/bin/consul" agent -server -bootstrap -node server -disable-host-node-id \
    -data-dir "$DATA/consul" -log-level error -bind 127.0.0.1 -client 127.0.0.1 \
    -http-port "$PORT" -server-port $((PORT + 1)) -serf-lan-port $((PORT + 2)) \
    -serf-wan-port -1 -dns-port -1 -grpc-port -1 -hcl 'disable_update_check = true' \
    -hcl 'performance { raft_multiplier = 1 }' -hcl 'limits { http_max_conns_per_client = 1000 }'
}

# Creating a session fails until the node appears in the catalog, shortly after the election.
is_ready() { curl --fail --noproxy '*' --request PUT "http://127.0.0.1:$PORT/v1/session/create"; }

driver() { exec "$BUILD/driver" "$@"; }
