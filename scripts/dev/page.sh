# shellcheck shell=bash
# Builds and serves the page.

# Builds the release page and splits its WebAssembly (scripts/split/), which needs `need_browser`.
build_page() {
  on_path xz || apt_install xz-utils || fail "a release build needs xz. macOS: brew install xz."
  LEASELINE_SPLIT=1 RUSTC_WRAPPER=$PWD/scripts/split/rustc.sh trunk build --release --offline "$@"
}

serve() {
  need_page_tools
  start_step "Building and serving the page (the first build takes about 3 minutes); stop with Ctrl-C" "If the port is taken: ./dev serve -- --port 9000"
  exec trunk serve --offline "$@"
}
