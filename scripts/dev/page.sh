# shellcheck shell=bash
# Builds and serves the page.

build_page() {
  on_path xz || apt_install xz-utils || fail "a release build needs xz. macOS: brew install xz."
  trunk build --release --offline "$@"
}

serve() {
  need_page_tools
  start_step "Building and serving the page (the first build takes about 3 minutes); stop with Ctrl-C" "If the port is taken: ./dev serve -- --port 9000"
  exec trunk serve --offline "$@"
}
