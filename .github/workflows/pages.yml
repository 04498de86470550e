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
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: ./dev test --full
      - run: ./dev build
        env:
          # Link previews need absolute URLs.
          LEASELINE_HOME: ${{ needs.settings.outputs.url }}/${{ env.FOLDER }}/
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
