# shellcheck shell=bash
# `./dev conformance`

# as_root COMMAND…: runs a command as root without prompting.
as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi
}

# install_servers PACKAGE…: installs Debian packages without starting their services.
install_servers() {
  local policy=/usr/sbin/policy-rc.d
  if [ -e "$policy" ]; then
    apt_install "$@"
    return
  fi
  printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null || return 1
  as_root chmod +x "$policy"
  local code=0
  apt_install "$@" || code=$?
  as_root rm "$policy"
  return "$code"
}

# Bullseye is the last Debian release with Consul. Fetches its package index from the configured
# mirror into a temporary directory, leaving the system's index untouched.
install_consul() {
  local mirror release apt_dir
  release=$(. /etc/os-release && echo "$VERSION_CODENAME")
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' "Codename: $release" | head -n1)
  [ -n "$mirror" ] || return 1
  apt_dir=$(mktemp -d)
  chmod 755 "$apt_dir"
  mkdir -p "$apt_dir/parts" "$apt_dir/lists/partial"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror bullseye main" >"$apt_dir/sources.list"
  local options=(-o "Dir::Etc::sourcelist=$apt_dir/sources.list" -o "Dir::Etc::sourceparts=$apt_dir/parts"
    -o "Dir::State::lists=$apt_dir/lists") code=0
  start_step "Installing Consul from Debian's older release" "apt-get's error is shown above."
  { as_root apt-get "${options[@]}" update -q >/dev/null &&
    as_root env DEBIAN_FRONTEND=noninteractive apt-get "${options[@]}" install -y -q --no-install-recommends consul; } || code=$?
  as_root rm -r "$apt_dir"
  return "$code"
}

need_server() {
  case $1 in
    etcd) on_path etcd || install_servers etcd-server ;;
    zookeeper) [ -e /usr/share/java/zookeeper.jar ] || install_servers zookeeper ;;
    consul) on_path consul || install_consul ;;
    redis | redlock) on_path redis-server || install_servers redis-server ;;
    database | advisory-lock) [ -d /usr/lib/postgresql ] || install_servers postgresql ;;
  esac || fail "$1 could not be installed. This needs Debian, and root or sudo without a password."
}

# Installs the client libraries used by the page's code samples.
need_clients() {
  pip_tool conformance redis==8.2.1 kazoo==2.11.0 etcd3gw==2.8.0 py-consul==1.8.0 \
    'psycopg[binary]==3.3.11' pottery==3.0.1
  local go=(golang-go golang-etcd-server-dev golang-github-samuel-go-zookeeper-dev
    golang-github-gomodule-redigo-dev golang-github-lib-pq-dev)
  dpkg-query -W "${go[@]}" >/dev/null 2>&1 || apt_install "${go[@]}" || fail "these packages are missing: ${go[*]}"
}

# Lists the systems that `./dev conformance` accepts.
conformance_systems() { basename -s .json crates/conformance/behaviors/*.json; }

# The runner knows which suite each preset needs, so it installs the suites itself.
conformance_templates() {
  need_rust
  need_server database
  start_step "Running the templates" "See the errors above."
  cargo run --quiet --package leaseline-conformance -- templates "$@"
  end_step
  heading "Look at the changes in crates/conformance/templates/results.json"
}

conformance_pauses() {
  need_rust
  need_server database
  start_step "Pausing real workers" "See the errors above."
  cargo run --quiet --package leaseline-conformance -- pauses
  cargo run --quiet --package leaseline-conformance -- report
  end_step
  heading "Look at the changes in docs/evidence/conformance.md"
}

conformance() {
  local targets=("$@") target system
  if [ "${1:-}" = templates ]; then
    conformance_templates "${@:2}"
    return
  fi
  if [ "${1:-}" = pauses ]; then
    conformance_pauses
    return
  fi
  [ $# -gt 0 ] || read -ra targets <<<"$(conformance_systems | xargs)"
  for target in "${targets[@]}"; do
    [ -e "crates/conformance/behaviors/${target%%/*}.json" ] ||
      fail "unknown system \`${target%%/*}\`; expected one of: $(conformance_systems | xargs)."
  done
  need_rust
  # Every system's late-write test uses a PostgreSQL table.
  need_server database
  for target in "${targets[@]}"; do
    system=${target%%/*}
    if [ -d "crates/conformance/libraries/$system" ]; then
      start_step "Preparing $system" "See the errors above."
      crates/conformance/libraries/run "$system" install
    else
      need_server "$system"
      need_clients
    fi
  done
  start_step "Building the conformance runner" "See the compiler output above."
  cargo build --quiet --package leaseline-conformance
  start_step "Recording ${targets[*]}" "See the errors above."
  cargo run --quiet --package leaseline-conformance -- record "${targets[@]}"
  start_step "Comparing the models, and writing docs/evidence/conformance.md" ""
  cargo run --quiet --package leaseline-conformance -- report
  end_step
  heading "Look at the changes in crates/conformance/answers/ and docs/evidence/conformance.md"
}
