# shellcheck shell=bash
# Installs the tools that build and test the page.

on_path() { command -v "$1" >/dev/null 2>&1; }

# is_at_least VERSION MINIMUM: ignores a suffix such as -nightly.
is_at_least() {
  [ "$(printf '%s\n' "$2" "${1%%-*}" | sort -t. -k1,1n -k2,2n -k3,3n | head -n1)" = "$2" ]
}

# apt_install PACKAGE…: installs Debian packages if that is possible without a password prompt.
apt_install() {
  local as_root=(env)
  on_path apt-get || return 1
  if [ "$(id -u)" != 0 ]; then
    sudo -n true 2>/dev/null || return 1
    as_root=(sudo -n env)
  fi
  start_step "Installing with apt-get: $*" "apt-get's error is shown above. Install these packages yourself and run ./dev again: $*"
  "${as_root[@]}" DEBIAN_FRONTEND=noninteractive apt-get update -q >/dev/null || true
  "${as_root[@]}" DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y -q --no-install-recommends "$@"
}

need_rust() {
  on_path cc || on_path gcc || on_path clang || apt_install gcc libc6-dev ||
    fail "no C compiler found (Rust needs one for linking). Debian, Ubuntu: apt-get install gcc libc6-dev. macOS: xcode-select --install."
  on_path cargo || fail "Rust is not installed. Install it from https://rustup.rs and run ./dev again."
  if on_path rustup && ! rustc --version >/dev/null 2>&1; then
    start_step "Installing the stable Rust toolchain (about a minute)" "Try: rustup toolchain install stable"
    rustup toolchain install stable --profile minimal --component rustfmt --component clippy
  fi
  local have want
  have=$(rustc --version | cut -d' ' -f2)
  want=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
  is_at_least "$have" "$want" ||
    fail "Rust $have is too old, at least $want is needed. Run: rustup update stable"
}

need_wasm_target() {
  if [ ! -d "$(rustc --print target-libdir --target wasm32-unknown-unknown)" ]; then
    on_path rustup || fail "this Rust has no WebAssembly target and no rustup to add one. Install Rust from https://rustup.rs, or your distribution's package of the standard library for wasm32."
    start_step "Adding Rust's WebAssembly target (under a minute)" "Try: rustup target add wasm32-unknown-unknown"
    rustup target add wasm32-unknown-unknown
  fi
}

# cargo_tool COMMAND VERSION CRATE [CARGO OPTIONS]: installs a tool globally, or into
# .tools/ if another version is already installed or Cargo's directory is read-only.
cargo_tool() {
  local command=$1 version=$2 crate=$3 root=${CARGO_HOME:-$HOME/.cargo}
  shift 3
  [ "$("$command" --version 2>/dev/null | cut -d' ' -f2)" = "$version" ] && return
  if on_path "$command" || [ ! -w "$root" ]; then root=.tools; fi
  if on_path cargo-binstall; then
    start_step "Downloading $crate $version with cargo binstall" ""
    if cargo binstall --no-confirm --disable-strategies compile --root "$root" "$crate@$version"; then
      hash -r
      return
    fi
    echo "The download failed. Building from source instead."
  fi
  start_step "Building $crate $version from source (a few minutes, once)" \
    "Try again; a download may have failed. By hand: cargo install $crate --version $version"
  # An unoptimized build compiles in a third of the time and is fast enough.
  env -u CARGO_TARGET_DIR CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_LTO=false \
    CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 CARGO_PROFILE_RELEASE_DEBUG=false \
    cargo install "$crate" --version "$version" --no-default-features --root "$root" "$@"
  hash -r
}

# Installs the oldest supported Trunk, unless there is a supported one. Later versions do not build
# with the oldest supported Rust.
need_trunk() {
  local have want
  have=$(trunk --version 2>/dev/null | cut -d' ' -f2 || true)
  want=$(sed -n 's/^trunk-version = ">=\(.*\)"/\1/p' Trunk.toml)
  if is_at_least "${have:-0}" "$want"; then return; fi

  if on_path micromamba; then
    start_step "Downloading trunk $want from conda-forge into .tools/" ""
    if micromamba create --quiet --yes --prefix "$PWD/.tools/trunk" --override-channels \
      --channel conda-forge "trunk=$want"; then
      mkdir -p .tools/bin
      ln -sf ../trunk/bin/trunk .tools/bin/trunk
      hash -r
    fi
  fi
  cargo_tool trunk "$want" trunk --locked
}

need_page_tools() {
  need_rust
  need_wasm_target
  on_path node || apt_install nodejs npm || fail "Node is not installed (20 or newer). Get it from https://nodejs.org and run ./dev again."
  on_path npm || apt_install npm || fail "npm is not installed; it comes with Node (https://nodejs.org)."
  [ "$(node -p 'parseInt(process.versions.node) >= 20')" = true ] ||
    fail "Node $(node --version) is too old, 20 or newer is needed: https://nodejs.org"
  if ! cmp -s package-lock.json node_modules/.locked; then
    start_step "Installing the npm packages of package-lock.json (under a minute)" "npm's error is shown above; if it is a network error, try again."
    npm ci --no-audit --no-fund
    cp package-lock.json node_modules/.locked
  fi
  need_trunk
  local bindgen
  bindgen=$(sed -n '/^name = "wasm-bindgen"$/{n;s/^version = "\(.*\)"/\1/p;}' Cargo.lock)
  # No --locked, because its lock file lists yanked versions. Optimizing the crates that process
  # WebAssembly cuts each rebuild from 6 s to 2 s.
  local overrides=() crate
  for crate in walrus wasmparser wasm-bindgen-cli-support; do
    overrides+=(--config "profile.release.package.$crate.opt-level=1")
  done
  cargo_tool wasm-bindgen "$bindgen" wasm-bindgen-cli "${overrides[@]}"
}

first_on_path() {
  local name
  for name in "$@"; do command -v "$name" 2>/dev/null && return; done
  return 1
}

need_browser() {
  local browsers=(chromium chromium-browser google-chrome-stable google-chrome
    {,"${HOME:-}"}"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"
    {,"${HOME:-}"}"/Applications/Chromium.app/Contents/MacOS/Chromium")
  if [ -z "${CHROMIUM:-}" ] && ! first_on_path "${browsers[@]}" >/dev/null; then apt_install chromium || true; fi
  # The headless shell is optional. It runs the end-to-end tests with about 40% less CPU time.
  if [ -z "${CHROMIUM:-}" ] && { on_path chromium-headless-shell || apt_install chromium-headless-shell; }; then
    HEADLESS_SHELL=$(command -v chromium-headless-shell)
    export HEADLESS_SHELL
  fi
  CHROMIUM=${CHROMIUM:-$(first_on_path "${browsers[@]}")} ||
    fail "the tests need Chromium or Chrome. Install it (Debian: sudo apt-get install chromium. macOS: brew install --cask google-chrome), or set CHROMIUM to its path."
  export CHROMIUM
}

# npm_tool DIRECTORY PACKAGE VERSION [PEER…]: installs an npm package into .tools/DIRECTORY.
npm_tool() {
  grep -qsF "\"version\": \"$3\"" ".tools/$1/node_modules/$2/package.json" && return
  start_step "Installing $2 $3 into .tools/$1 (under a minute)" "npm's error is shown above; if it is a network error, try again."
  npm install --no-audit --no-fund --prefix ".tools/$1" "$2@$3" "${@:4}"
}

# pip_tool DIRECTORY REQUIREMENT…: installs Python packages into .tools/DIRECTORY.
pip_tool() {
  local venv=.tools/$1
  shift
  "$venv/bin/pip" install --no-index "$@" >/dev/null 2>&1 && return
  on_path python3 && python3 -c 'import ensurepip' 2>/dev/null || apt_install python3 python3-venv ||
    fail "$1 needs Python 3 with the venv module."
  start_step "Installing $* into $venv (about a minute)" "pip's error is shown above; if it is a network error, try again."
  python3 -m venv "$venv"
  "$venv/bin/pip" install --quiet --disable-pip-version-check "$@"
}

# conda_tool PACKAGE VERSION: installs a package from conda-forge into .tools/PACKAGE.
conda_tool() {
  compgen -G ".tools/$1/conda-meta/$1-$2-*" >/dev/null && return
  on_path micromamba || fail "$1 is installed from conda-forge, which needs micromamba: https://mamba.readthedocs.io"
  start_step "Installing $1 $2 into .tools/$1 (about a minute)" "micromamba's error is shown above; if it is a network error, try again."
  micromamba create --yes --quiet --prefix "$PWD/.tools/$1" --channel conda-forge "$1=$2"
}
