# Publishes each release to the FOLDER directory. Other versions are preserved, so existing links
# and embeds keep working.
#
# Bump FOLDER only for changes that break URLs, such as dropping a parameter or a link format.
name: pages
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  pages: write
  id-token: write
concurrency:
  group: pages
  cancel-in-progress: false
env:
  FOLDER: v1
jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: ./dev test
      # Link previews need absolute URLs.
      - run: ./dev build
        env:
          LEASELINE_HOME: https://${{ github.repository_owner }}.github.io/${{ github.event.repository.name }}/${{ env.FOLDER }}/
      # Attach the build to the release so that later deployments can restore it.
      - run: tar --sort=name --owner=0 --group=0 --numeric-owner -czf "leaseline-$FOLDER.tar.gz" -C dist .
      - run: gh release create "$GITHUB_REF_NAME" --generate-notes "leaseline-$FOLDER.tar.gz"
        env:
          GH_TOKEN: ${{ github.token }}
      # Download the latest build of every version.
      - run: |
          set -o pipefail
          mkdir -p builds
          gh release list --exclude-drafts --limit 1000 --json tagName --jq '.[].tagName' |
            while read -r tag; do
              # A failed download must stop this: it would take a version off the site.
              if gh release view "$tag" --json assets --jq '.assets[].name' | grep -q '^leaseline-v'; then
                gh release download "$tag" --pattern 'leaseline-v*.tar.gz' --dir builds --skip-existing
              fi
            done
          for build in builds/leaseline-v*.tar.gz; do
            folder=$(basename "$build" .tar.gz)
            mkdir -p "unpacked/${folder#leaseline-}"
            tar -xzf "$build" -C "unpacked/${folder#leaseline-}"
          done
          node scripts/site.mjs site "$FOLDER" unpacked/*
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/configure-pages@v5
      - uses: actions/upload-pages-artifact@v3
        with:
          path: site
      - id: deploy
        uses: actions/deploy-pages@v4
