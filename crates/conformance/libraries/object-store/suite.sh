# shellcheck shell=bash
SERVER_VERSION=4.18
CLIENT_VERSION=1.44.5
TERRAFORM_VERSION=1.13.5

install() {
  conda_tool seaweedfs "$SERVER_VERSION"
  build_python "boto3==$CLIENT_VERSION"
  [ -s "$BUILD/key" ] || od -An -N20 -tx1 -w20 /dev/urandom | tr -d ' ' >"$BUILD/key"
}

install_templates() { conda_tool terraform "$TERRAFORM_VERSION"; }

describe() {
  local client="boto3 $CLIENT_VERSION"
  [ "${1:-}" != terraform-s3 ] || client="Terraform $TERRAFORM_VERSION"
  description "SeaweedFS (S3-compatible server)" "$SERVER_VERSION" "$client"
}

server() {
  local ports=(-s3.port="$PORT") next=$PORT name
  for name in s3.port.grpc {master,volume,filer}.port{,.grpc}; do ports+=("-$name=$((++next))"); done
  cd "$DATA" || return
  AWS_ACCESS_KEY_ID=leaseline AWS_SECRET_ACCESS_KEY=$(<"$BUILD/key") \
    exec "$TOOLS/seaweedfs/bin/weed" server -s3 -dir="$DATA" -ip=127.0.0.1 -ip.bind=127.0.0.1 "${ports[@]}" \
    -s3.port.iceberg=0 -master.telemetry=false -master.volumeSizeLimitMB=16 -volume.max=30
}

# The port opens about 20 s before the server answers conditional writes.
is_ready() {
  local bucket=http://127.0.0.1:$PORT/leaseline
  local put=(curl --silent --noproxy '*' --max-time 5 --request PUT --aws-sigv4 aws:amz:us-east-1:s3
    --user "leaseline:$(<"$BUILD/key")" --header "x-amz-content-sha256: UNSIGNED-PAYLOAD")
  "${put[@]}" "$bucket" || return
  # A write to a new bucket can succeed once before the server has a volume for the next.
  for _ in 1 2; do
    "${put[@]}" --fail --header "If-None-Match: *" --data ready "$bucket/ready-$RANDOM" || return
    sleep 1
  done
}

driver() { SERVER_KEY=$(<"$BUILD/key") run_python "$@"; }

harness() {
  AWS_ACCESS_KEY_ID=leaseline AWS_SECRET_ACCESS_KEY=$(<"$BUILD/key") PATH=$TOOLS/terraform/bin:$PATH run_harness "$@"
}
