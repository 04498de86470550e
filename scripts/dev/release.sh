# shellcheck shell=bash
# `./dev release` and `./dev images`

SHARP_VERSION=0.35.6
TYPESCRIPT_VERSION=7.1.2

need_release_tools() {
  need_xz
  npm_tool typescript typescript "$TYPESCRIPT_VERSION"
  { on_path zip && on_path unzip; } || apt_install zip unzip ||
    fail "a release needs zip and unzip. Debian, Ubuntu: sudo apt-get install zip unzip."
}

# pack_and_check [PACK OPTION…]: packs the finished builds, and tries each file as a user would.
pack_and_check() {
  start_step "Packing the release files" "See the errors above."
  node scripts/release/pack.mjs "$@"
  start_step "Trying each file in an empty directory, without Rust" "The release files are not fit to publish."
  node --test --test-reporter=spec scripts/release/check-cli.mjs scripts/release/check-web.mjs
}

build_release() {
  need_browser
  need_page_tools
  need_release_tools
  start_step "Building the page (a few minutes)" "See the compiler output above."
  build_page
  start_step "Building the command line tool (a few minutes)" "See the compiler output above."
  cargo build --release --locked --package leaseline-cli
  pack_and_check
  end_step
  heading "The files are in release/. Nothing was published."
}

generate_images() {
  need_page_tools
  need_browser
  npm_tool sharp sharp "$SHARP_VERSION"
  cargo run --quiet --bin leaseline -- svg paused-holder --theme auto -o docs/paused-holder.svg
  node scripts/images.mjs
  build_page
  node scripts/animation.mjs
}
