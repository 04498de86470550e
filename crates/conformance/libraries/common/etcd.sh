# shellcheck shell=bash
# A single etcd server from conda-forge.
ETCD_VERSION=3.4.16

server() {
  local clients=http://127.0.0.1:$PORT peers=http://127.0.0.1:$((PORT + 1))
  exec "$TOOLS/etcd/bin/etcd" --data-dir "$DATA/etcd" --logger zap --log-level error \
    --listen-client-urls "$clients" --advertise-client-urls "$clients" \
    --listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" --initial-cluster "default=$peers"
}

is_ready() { curl --fail --noproxy '*' "http://127.0.0.1:$PORT/health"; }
