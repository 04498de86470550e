# shellcheck shell=bash
# `./dev test` and `./dev quick`

LOG=target/dev.log
PAGE_LOG=target/page-build.log

# step TITLE COMMAND…: runs one test stage and logs its output for the summary.
step() {
  local title=$1
  shift
  start_step "$title" "To rerun only the failed stage: $*"
  "$@" 2>&1 | tee -a "$LOG"
}

# Prints the result lines of all test runners.
summary() {
  [ -s "$LOG" ] || return 0
  printf '\n== Summary (%s min total)\n' $((SECONDS / 60))
  sed 's/\x1b\[[0-9;]*m//g' "$LOG" |
    grep -E '^test result: |^(# |ℹ )(tests|pass|fail|cancelled|skipped)' || true
}

# Builds the page in the background. Linking and wasm-opt use only one processor, so tests can run
# in the meantime.
start_page_build() {
  # Job control gives the build its own process group, so that stop_page_build reaches its children.
  set -m
  (trap - ERR && build_page) </dev/null >"$PAGE_LOG" 2>&1 &
  page_build=$!
  set +m
}

finish_page_build() {
  start_step "Release build" "To rerun only the failed stage: ./dev build"
  local code=0
  wait "$page_build" || code=$?
  page_build=""
  tee -a "$LOG" <"$PAGE_LOG"
  return "$code"
}

stop_page_build() {
  [ -z "${page_build:-}" ] || kill -- "-$page_build" 2>/dev/null || true
}

# Skips the command-line tests, the doctests, the fuzzer, and the tests that search many schedules.
quick_tests() {
  need_rust
  cargo test --lib --test it -- --skip explore:: --skip fuzz:: "$@"
}

run_tests() {
  need_page_tools
  need_browser
  mkdir -p target
  : >"$LOG"
  trap 'stop_page_build; summary' EXIT
  step "Formatting" cargo fmt --all --check
  step "Formatting and lints of JavaScript and CSS" biome ci --error-on-warnings
  # Includes the page, which also compiles natively.
  local cargo=(env "RUSTC_WORKSPACE_WRAPPER=$PWD/scripts/dev/rustc-with-lints" cargo)
  step "Native build and lints" "${cargo[@]}" build --workspace --all-targets
  local target_dir
  target_dir=$(cargo metadata --no-deps --format-version 1 | node -p 'JSON.parse(fs.readFileSync(0)).target_directory')
  export LEASELINE_PROGRAM_DIR=$target_dir/debug
  start_page_build
  # A low priority keeps these steps from delaying the release build, which takes longer.
  step "Native tests of every package, including the comparison with raft-rs" \
    nice "${cargo[@]}" test --workspace
  step "Trace determinism in WebAssembly" \
    nice cargo test --target wasm32-unknown-unknown --package leaseline-verify --test web
  finish_page_build
  # Each file runs its own browser, which often waits for a frame or a timer.
  local processors
  processors=$(getconf _NPROCESSORS_ONLN)
  step "End-to-end tests" node --test --test-reporter=spec \
    --test-concurrency=$((processors > 3 ? processors - 1 : 3)) e2e/*.test.mjs
  end_step
  heading "All passed"
}
