# Publishes the main branch if GitHub Pages is turned on. See docs/guides/hosting.md.
name: pages
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
  pages: read
concurrency:
  group: pages
  cancel-in-progress: false
env:
  # Bump FOLDER only for changes that break URLs, such as dropping a parameter or a link format.
  FOLDER: v1
  # Earlier folders and the releases they keep serving, as in "v1=v0.9.0 v2=v1.4.0".
  EARLIER_FOLDERS: ""
jobs:
  settings:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      url: ${{ steps.pages.outputs.base_url }}
    steps:
      # This step fails if Pages is off. After a push, that only skips the other jobs.
      - id: pages
        uses: actions/configure-pages@v5
        continue-on-error: ${{ github.event_name == 'push' }}
  build:
    needs: settings
    if: needs.settings.outputs.url != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: rustup update stable --no-self-update
      - uses: Swatinem/rust-cache@v2
      # With cargo-binstall, ./dev downloads its tools instead of compiling them.
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-binstall
      - run: ./dev build
        env:
          # Link previews need absolute URLs.
          LEASELINE_HOME: ${{ needs.settings.outputs.url }}/${{ env.FOLDER }}/
      - name: Try the main paths on this build
        run: node e2e/run.mjs e2e/main-paths.test.mjs
        env:
          CHROMIUM: /usr/bin/google-chrome
      - name: Assemble the site
        run: |
          mkdir builds
          mv dist "builds/$FOLDER"
          for entry in $EARLIER_FOLDERS; do
            gh release download "${entry#*=}" --pattern '*-site.zip' --output earlier.zip --clobber
            unzip -q earlier.zip
            mv leaseline "builds/${entry%=*}"
          done
          node scripts/site.mjs site "$FOLDER" builds/*
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-pages-artifact@v3
        with:
          path: site
  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4
