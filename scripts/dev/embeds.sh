# shellcheck shell=bash
# `./dev embeds`

MDBOOK_VERSION=0.5.4
MKDOCS_VERSION=1.6.1
MYST_VERSION=1.8.3

# need_site_generator NAME: installs a site generator into .tools/ (Hugo comes from Debian).
need_site_generator() {
  case $1 in
    mdbook)
      # Omit the server and search features to compile faster.
      if [ "$(.tools/bin/mdbook --version 2>/dev/null)" != "mdbook v$MDBOOK_VERSION" ]; then
        start_step "Building mdBook $MDBOOK_VERSION from source (about 3 minutes, once)" "Try again; a download may have failed."
        env -u CARGO_TARGET_DIR cargo install mdbook --version "$MDBOOK_VERSION" --locked --root .tools --no-default-features --debug
      fi
      ;;
    mkdocs)
      if ! .tools/mkdocs/bin/mkdocs --version 2>/dev/null | grep -qF "version $MKDOCS_VERSION "; then
        on_path python3 && python3 -c 'import ensurepip' 2>/dev/null || apt_install python3 python3-venv ||
          fail "MkDocs needs Python 3 with the venv module."
        start_step "Installing MkDocs $MKDOCS_VERSION into .tools/mkdocs (under a minute)" "pip's error is shown above; if it is a network error, try again."
        python3 -m venv .tools/mkdocs
        .tools/mkdocs/bin/pip install --quiet --disable-pip-version-check "mkdocs==$MKDOCS_VERSION"
      fi
      ;;
    myst)
      if [ "$(.tools/myst/node_modules/.bin/myst --version 2>/dev/null)" != "v$MYST_VERSION" ]; then
        start_step "Installing MyST $MYST_VERSION into .tools/myst (under a minute)" "npm's error is shown above; if it is a network error, try again."
        npm install --no-audit --no-fund --prefix .tools/myst "mystmd@$MYST_VERSION"
      fi
      ;;
    hugo)
      on_path hugo || apt_install hugo || fail "Hugo is not installed. Debian, Ubuntu: apt-get install hugo. macOS: brew install hugo."
      ;;
    *) fail "unknown tool \`$1\`; expected one of mdbook, mkdocs, myst, hugo." ;;
  esac
}

test_embeds() {
  local tools=("$@") tool
  [ $# -gt 0 ] || tools=(mdbook mkdocs myst hugo)
  need_page_tools
  need_browser
  for tool in "${tools[@]}"; do need_site_generator "$tool"; done
  start_step "Building the page" "See the compiler output above."
  build_page
  start_step "Testing embeds with ${tools[*]}" "See the errors above, a line for each tool."
  node scripts/embeds.mjs "${tools[@]}"
}
