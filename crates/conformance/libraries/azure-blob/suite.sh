# shellcheck shell=bash
SERVER_VERSION=3.35.0
CLIENT_VERSION=12.31.1

install() {
  npm_tool azurite azurite "$SERVER_VERSION"
  build_python "azure-storage-blob==$CLIENT_VERSION"
  [ -s "$BUILD/key" ] || head -c 32 /dev/urandom | base64 >"$BUILD/key"
}

describe() { description "Azurite (emulator)" "$SERVER_VERSION" "azure-storage-blob $CLIENT_VERSION"; }

# Azurite closes a connection after 5 idle seconds and ignores --blobKeepAliveTimeout, so this
# changes the default instead. With PERSISTENT=true, the server keeps its data on disk.
server() {
  local storage=--inMemoryPersistence
  [ "${PERSISTENT:-}" != true ] || storage=--location=$DATA
  cd "$DATA" || return
  AZURITE_ACCOUNTS=leaseline:$(<"$BUILD/key") exec node --eval "
    require(process.argv[1] + '/utils/constants').DEFAULT_BLOB_KEEP_ALIVE_TIMEOUT = ${KEEP_ALIVE:-600};
    require(process.argv[1] + '/main');" -- "$TOOLS/azurite/node_modules/azurite/dist/src/blob" \
    --blobHost 127.0.0.1 --blobPort "$PORT" "$storage" --skipApiVersionCheck --disableTelemetry --silent
}

is_ready() { : <"/dev/tcp/127.0.0.1/$PORT"; }

driver() { ACCOUNT_KEY=$(<"$BUILD/key") run_python "$@"; }

harness() { ACCOUNT_KEY=$(<"$BUILD/key") run_harness "$@"; }
