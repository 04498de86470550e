# shellcheck shell=bash
# Builds and serves the page.

need_xz() {
  on_path xz || apt_install xz-utils || fail "a release build needs xz. macOS: brew install xz."
}

build_page() {
  need_xz
  trunk build --release --offline "$@"
}

serve() {
  need_page_tools
  start_step "Building and serving the page. It is ready when Trunk prints its address; stop with Ctrl-C" "If the port is taken: ./dev serve -- --port 9000"
  exec trunk serve --offline "$@"
}
