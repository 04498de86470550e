# shellcheck shell=bash
# `./dev browsers`

SELENIUM_VERSION=4.46.0
GECKODRIVER_VERSION=0.37.1

# need_engine NAME: installs a browser and its WebDriver server.
need_engine() {
  case $1 in
    firefox)
      on_path firefox || apt_install firefox-esr || fail "Firefox is not installed. Debian: apt-get install firefox-esr."
      on_path geckodriver || conda_tool geckodriver "$GECKODRIVER_VERSION"
      PATH=$PATH:$PWD/.tools/geckodriver/bin
      ;;
    webkit)
      { on_path WebKitWebDriver && on_path xvfb-run; } || apt_install webkit2gtk-driver xvfb xauth ||
        fail "WebKitGTK is not installed. Debian: apt-get install webkit2gtk-driver xvfb xauth."
      ;;
    *) fail "unknown browser \`$1\`; expected firefox or webkit." ;;
  esac
}

test_browsers() {
  local engines=("$@") engine runner=(node)
  [ $# -gt 0 ] || engines=(firefox webkit)
  need_page_tools
  need_browser
  for engine in "${engines[@]}"; do need_engine "$engine"; done
  npm_tool selenium selenium-webdriver "$SELENIUM_VERSION"
  start_step "Building the page" "See the compiler output above."
  build_page
  start_step "Testing in ${engines[*]}" "See the errors above and the screenshots in target/browsers/."
  # WebKitGTK has no headless mode.
  if on_path xvfb-run; then runner=(xvfb-run -a -s '-screen 0 1440x1000x24' node); fi
  "${runner[@]}" scripts/browsers.mjs "${engines[@]}"
}
