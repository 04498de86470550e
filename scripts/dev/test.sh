# shellcheck shell=bash
# `./dev test` and `./dev quick`

LOG=target/dev.log
BACKGROUND_LOG=target/background.log
TEST_PAGE=target/test-page

# step TITLE COMMAND…: runs one test stage and logs its output for the summary.
step() {
  local title=$1
  shift
  start_step "$title" "To rerun only the failed stage: $*"
  "$@" 2>&1 | tee -a "$LOG"
}

# Prints the result lines of all test runners, and then the names of the tests that failed.
summary() {
  [ -s "$LOG" ] || return 0
  printf '\n== Summary (%s min total)\n' $((SECONDS / 60))
  local log failed
  log=$(sed $'s/\033\\[[0-9;]*m//g' "$LOG")
  grep -E '^test result: |^(# |ℹ )(tests|pass|fail|cancelled|skipped)' <<<"$log" || true
  # The patterns match a Rust test, a test program that was killed, and a browser test.
  failed=$(sed -nE \
    -e 's/^test (.*) \.\.\. FAIL(ED)?$/  \1/p' \
    -e 's/^ *process didn.t exit successfully: (.*\(signal.*)/  \1/p' \
    -e '/^✖ failing tests:/,$s/^✖ (.*) \([0-9.]+ms\)$/  \1/p' <<<"$log")
  [ -z "$failed" ] || printf '\nFailed:\n%s\n' "$failed"
}

# start_background COMMAND…: runs a build beside the next steps, to use the processor time that
# they leave idle. Only one runs at a time.
start_background() {
  # Job control gives the build its own process group, so that stop_background reaches its children.
  set -m
  (trap - ERR && "$@") </dev/null >"$BACKGROUND_LOG" 2>&1 &
  background=$!
  set +m
}

# finish_background TITLE FAILURE_HINT: waits for the build and shows its output.
finish_background() {
  start_step "$1" "$2"
  local code=0
  wait "$background" || code=$?
  background=""
  tee -a "$LOG" <"$BACKGROUND_LOG"
  return "$code"
}

stop_background() {
  [ -z "${background:-}" ] || kill -- "-$background" 2>/dev/null || true
}

# Skips the command-line tests, the doctests, the fuzzer, and the tests that search many schedules.
quick_tests() {
  need_rust
  LEASELINE_CASES=sample cargo test --no-fail-fast --lib --test it -- --skip explore:: --skip fuzz:: "$@"
}

# Builds the page, and checks that WebAssembly produces the native traces. Both share one build of
# the engine, and use the procedural macros of the native build.
build_and_test_wasm() {
  trunk build --offline --cargo-profile dev --dist "$TEST_PAGE"
  cargo test --target wasm32-unknown-unknown --test web
}

# browser_tests TITLE SITE FILE…: runs browser tests against the site in a directory.
browser_tests() {
  local title=$1 site=$2
  shift 2
  step "$title" env "LEASELINE_SITE=$site" node --test-reporter=spec e2e/run.mjs "$@"
}

run_tests() {
  local full=""
  case $* in
    "") ;;
    --full) full=yes ;;
    *) fail "\`./dev test\` takes only the option --full, but got \`$*\`. To run some tests by name: ./dev quick FILTER" ;;
  esac

  # The browser comes first: if it is missing, the user should not have to wait to hear so.
  need_browser
  need_page_tools
  on_path clippy-driver || fail "the tests need Clippy. Run: rustup component add clippy"
  if [ "$full" ]; then need_release_tools; fi
  if [ "$full" ]; then export LEASELINE_CASES=all; else export LEASELINE_CASES=sample; fi
  mkdir -p target
  : >"$LOG"
  trap 'stop_background; summary' EXIT
  # Filling the incremental caches would slow down the first build of each crate.
  export CARGO_INCREMENTAL=${CARGO_INCREMENTAL:-0}

  # A later Rust may bring new lints or format differently. That should stop a change, but not a user.
  local wrapper=rustc-with-lints
  if [ "${LEASELINE_LINTS:-}" = deny ]; then
    wrapper=rustc-denying-lints
    step "Formatting" cargo fmt --all --check
  else
    start_step "Formatting" ""
    cargo fmt --all --check || echo "warning: \`cargo fmt --all --check\` did not pass."
  fi
  step "Formatting and lints of JavaScript and CSS" biome ci --error-on-warnings

  # Includes the page, which also compiles natively.
  local cargo=(env "RUSTC_WORKSPACE_WRAPPER=$PWD/scripts/dev/$wrapper" cargo)
  step "Native build and lints" "${cargo[@]}" build ${full:+--workspace} --all-targets
  local target_dir
  target_dir=$(cargo metadata --no-deps --format-version 1 | node -p 'JSON.parse(fs.readFileSync(0)).target_directory')
  export LEASELINE_PROGRAM_DIR=$target_dir/debug

  start_background build_and_test_wasm
  step "Native tests" "${cargo[@]}" test --no-fail-fast ${full:+--workspace}
  finish_background "The page, and trace determinism in WebAssembly" "See the output above."

  if [ -z "$full" ]; then
    browser_tests "Browser tests of the main paths" "$TEST_PAGE" e2e/main-paths.test.mjs
  else
    step "Documentation" env RUSTDOCFLAGS="-D warnings" cargo doc --no-deps \
      --package leaseline --package leaseline-analysis --package leaseline-engine
    start_background nice trunk build --release --offline
    browser_tests "Browser tests" "$TEST_PAGE" e2e/*.test.mjs
    finish_background "Release build" "To rerun only the failed stage: ./dev build"
    # A release build starts differently, so the tests of loading run again.
    browser_tests "Browser tests of the release build" dist e2e/release/*.test.mjs e2e/loading.test.mjs
    # Packs what is already built. Only `./dev release` optimizes the tool.
    LEASELINE_RELEASE_DIR=target/test-release pack_and_check --profile debug
  fi
  end_step
  trap - EXIT
  summary
  if [ "$full" ]; then
    heading "All passed"
  else
    heading "All passed. CI runs ./dev test --full, which adds the other browser tests and more generated cases."
  fi
}
