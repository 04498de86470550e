# shellcheck shell=bash
# `./dev test` and `./dev quick`

LOG=target/dev.log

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

browser_unit_tests() {
  # Otherwise the driver may pick a browser other than $CHROMIUM.
  node -e '
    const fs = require("node:fs");
    const driver = JSON.parse(fs.readFileSync("crates/verify/webdriver.json"));
    driver["goog:chromeOptions"].binary = process.env.CHROMIUM;
    fs.writeFileSync("target/webdriver.json", JSON.stringify(driver));'
  WASM_BINDGEN_TEST_WEBDRIVER_JSON=$PWD/target/webdriver.json \
    WASM_BINDGEN_TEST_TIMEOUT=${WASM_BINDGEN_TEST_TIMEOUT:-120} WASM_BINDGEN_TEST_DRIVER_TIMEOUT=30 \
    cargo test --target wasm32-unknown-unknown --package leaseline-verify --test web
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
  trap summary EXIT
  step "Formatting" cargo fmt --all --check
  # Includes the page, which also compiles natively.
  step "Lints" cargo clippy --workspace --all-targets -- -D warnings
  step "Native build" cargo build --workspace --bins --tests
  step "Native tests of every package, including the comparison with raft-rs" cargo test --workspace
  step "Trace determinism in WebAssembly" browser_unit_tests
  local target_dir
  target_dir=$(cargo metadata --no-deps --format-version 1 | node -p 'JSON.parse(fs.readFileSync(0)).target_directory')
  export LEASELINE_PROGRAM_DIR=$target_dir/debug
  step "Release build" build_page
  # Each file runs its own browser, which is idle about half the time.
  local processors
  processors=$(getconf _NPROCESSORS_ONLN)
  step "End-to-end tests" node --test --test-reporter=spec \
    --test-concurrency=$((processors > 3 ? processors - 1 : 2)) e2e/*.test.mjs
  end_step
  heading "All passed"
}
