# shellcheck shell=bash
# `./dev embeds`

MDBOOK_VERSION=0.5.4
MKDOCS_VERSION=1.6.1
MKDOCS_MATERIAL_VERSION=9.8.3
SPHINX_VERSION=8.2.3
QUARTO_VERSION=1.9.38
REVEAL_VERSION=6.0.2
DOCUSAURUS_VERSION=3.10.2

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
    mkdocs) pip_tool mkdocs "mkdocs==$MKDOCS_VERSION" "mkdocs-material==$MKDOCS_MATERIAL_VERSION" ;;
    sphinx) pip_tool sphinx "sphinx==$SPHINX_VERSION" ;;
    quarto) conda_tool quarto "$QUARTO_VERSION" ;;
    reveal) npm_tool reveal reveal.js "$REVEAL_VERSION" ;;
    docusaurus) npm_tool docusaurus @docusaurus/preset-classic "$DOCUSAURUS_VERSION" react@19 react-dom@19 ;;
    hugo)
      on_path hugo || apt_install hugo || fail "Hugo is not installed. Debian, Ubuntu: apt-get install hugo. macOS: brew install hugo."
      ;;
    *) fail "unknown tool \`$1\`; expected one of sphinx, mdbook, mkdocs, hugo, quarto, reveal, docusaurus, latex, office." ;;
  esac
}

test_latex() {
  local packages=(texlive-latex-base librsvg2-bin cairosvg poppler-utils fonts-liberation) program
  need_page_tools
  for program in pdflatex rsvg-convert cairosvg pdftohtml; do
    on_path "$program" || apt_install "${packages[@]}" || fail "$program is not installed. Debian, Ubuntu: apt-get install ${packages[*]}."
  done
  start_step "Testing figures in a LaTeX handout" "See the error above."
  node scripts/latex.mjs
}

test_office() {
  local packages=(libreoffice-draw inkscape librsvg2-bin fonts-liberation) program
  need_page_tools
  need_browser
  for program in soffice inkscape rsvg-convert; do
    on_path "$program" || apt_install "${packages[@]}" || fail "$program is not installed. Debian, Ubuntu: apt-get install ${packages[*]}."
  done
  start_step "Rendering figures outside a browser" "See the errors above, and the pictures in target/embeds/."
  node scripts/office.mjs
}

test_embeds() {
  local tools=() tool
  [ $# -gt 0 ] || set -- sphinx mdbook mkdocs hugo quarto reveal docusaurus latex office
  for tool in "$@"; do
    case $tool in
      latex) test_latex ;;
      office) test_office ;;
      *) tools+=("$tool") ;;
    esac
  done
  [ ${#tools[@]} -gt 0 ] || return 0
  need_page_tools
  need_browser
  for tool in "${tools[@]}"; do need_site_generator "$tool"; done
  start_step "Building the page" "See the compiler output above."
  build_page
  start_step "Testing embeds with ${tools[*]}" "See the errors above, a line for each tool."
  node scripts/embeds.mjs "${tools[@]}"
}
