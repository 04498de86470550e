# shellcheck shell=bash
KUBERNETES_VERSION=1.34.3
ETCD_VERSION=3.4.16

install() {
  conda_tool etcd "$ETCD_VERSION"
  conda_tool kubernetes-server "$KUBERNETES_VERSION"
  build_go
  on_path openssl || apt_install openssl || fail "this needs openssl."
  [ -s "$BUILD/token" ] || (umask 077 && openssl rand -hex 16 >"$BUILD/token")
}

describe() {
  local module=k8s.io/client-go
  [ "${1:-}" != controller-runtime ] || module=sigs.k8s.io/controller-runtime
  description kube-apiserver "$KUBERNETES_VERSION" "${module##*/} $(go_version "$module")"
}

server() {
  local clients=http://127.0.0.1:$((PORT + 1)) peers=http://127.0.0.1:$((PORT + 2)) key=$DATA/accounts.key
  [ -f "$key" ] || openssl genrsa -out "$key" 2048
  echo "$(cat "$BUILD/token"),driver,driver,system:masters" >"$DATA/tokens.csv"
  "$TOOLS/etcd/bin/etcd" --data-dir "$DATA/etcd" --logger zap --log-level error \
    --listen-client-urls "$clients" --advertise-client-urls "$clients" \
    --listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" --initial-cluster "default=$peers" &
  exec "$TOOLS/kubernetes-server/bin/kube-apiserver" --etcd-servers="$clients" \
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port="$PORT" --cert-dir="$DATA/certificates" \
    --endpoint-reconciler-type=none --service-cluster-ip-range=10.0.0.0/24 \
    --token-auth-file="$DATA/tokens.csv" --anonymous-auth=false --authorization-mode=AlwaysAllow \
    --service-account-issuer=https://issuer.example \
    --service-account-key-file="$key" --service-account-signing-key-file="$key"
}

is_ready() {
  curl --fail --insecure --noproxy '*' --header "Authorization: Bearer $(cat "$BUILD/token")" \
    "https://127.0.0.1:$PORT/api/v1/namespaces/default"
}

driver() { exec "$BUILD/driver" "token_file=$BUILD/token" "$@"; }

harness() { TOKEN_FILE=$BUILD/token run_harness "$@"; }
