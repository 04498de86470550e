# Builds and tries the release files. For a version tag, also attaches them to a draft release.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  web:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - name: Check that the tag matches the version in Cargo.toml
        if: github.ref_type == 'tag'
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: ./dev test --full
      - run: ./dev release
      - uses: actions/upload-artifact@v4
        with:
          name: web
          if-no-files-found: error
          # The cli job builds the Linux binary that is published.
          path: |
            release/*
            !release/*.tar.gz
            !release/SHA256SUMS
  cli:
    strategy:
      fail-fast: false
      matrix:
        include:
          - os: ubuntu-24.04
          - os: macos-15
          - os: macos-15-intel
          - os: windows-2025
            # Static linking removes the need for the Visual C++ runtime.
            rustflags: -C target-feature=+crt-static
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - name: Keep the line endings of embedded files
        run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - run: rustup update stable --no-self-update
      - run: cargo build --release --locked --package leaseline-cli
        env:
          RUSTFLAGS: ${{ matrix.rustflags }}
      - run: node scripts/release/pack.mjs --cli-only
      - run: node --test scripts/release/check-cli.mjs
      - uses: actions/upload-artifact@v4
        with:
          name: cli-${{ matrix.os }}
          if-no-files-found: error
          path: release/leaseline-*
  attach:
    # If one platform fails, the draft gets the other binaries.
    if: ${{ !cancelled() && github.ref_type == 'tag' && needs.web.result == 'success' }}
    needs: [web, cli]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: sha256sum -- * >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
