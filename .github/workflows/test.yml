name: tests
on:
  push:
    branches: [main]
  pull_request:
  # A new Rust or Trunk can break the tests without any change of ours.
  schedule:
    - cron: "17 5 * * 5"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    name: Rust ${{ matrix.rust }}
    strategy:
      fail-fast: false
      matrix:
        include:
          # The minimum versions, from Cargo.toml and package.json.
          - { rust: "1.95", node: 20, lints: deny }
          - { rust: stable, node: 24, lints: warn }
    env:
      RUSTUP_TOOLCHAIN: ${{ matrix.rust }}
      LEASELINE_LINTS: ${{ matrix.lints }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal --component clippy,rustfmt
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry
            ~/.cargo/bin
            .tools
            target
          key: tests-${{ matrix.rust }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml', 'Trunk.toml', 'scripts/dev/tools.sh') }}
          restore-keys: tests-${{ matrix.rust }}-
      # Installs missing tools, then lints and tests every package.
      - run: ./dev test --full
  serve:
    name: trunk serve, with the newest Rust and Trunk
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Uses neither ./dev nor a cache, because both would hide what a new user gets.
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: rustup update stable --no-self-update
      - run: rustup target add wasm32-unknown-unknown
      - run: cargo install trunk --locked
      # For the test alone. The clone that it serves has no npm packages.
      - run: npm ci
      - run: node --test e2e/serve/trunk.test.mjs
        env:
          CHROMIUM: /usr/bin/google-chrome
