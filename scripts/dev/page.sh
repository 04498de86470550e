# shellcheck shell=bash
# Builds and serves the page.

need_xz() {
  on_path xz || apt_install xz-utils || fail "a release build needs xz. macOS: brew install xz."
}

build_page() {
  need_xz
  trunk build --release --offline "$@"
}

# need_free_port TRUNK_OPTION…: Trunk notices a taken port only after its first build.
need_free_port() {
  local port=${TRUNK_SERVE_PORT:-8080}
  while [ $# -gt 0 ]; do
    case $1 in
      -p | --port) port=${2:-} ;;
      --port=*) port=${1#--port=} ;;
      # Trunk finds out whether the port is free at another address.
      -a | --address | --address=*) return ;;
    esac
    shift
  done
  if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
    fail "port $port is in use. Choose another: ./dev serve -- --port $((port + 1))"
  fi
}

serve() {
  need_free_port "$@"
  need_page_tools
  case " $* " in *" --release "*) need_xz ;; esac
  start_step "Building and serving the page. It is ready when Trunk prints its address; stop with Ctrl-C" "See the output above."
  exec trunk serve --offline "$@"
}
