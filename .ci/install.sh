# `bash .ci/install.sh FOLDER NEED...` installs programs, from Debian if it has them, and otherwise from conda-forge or npm. A need is the
# name of a function `install_NEED`, or `system:NAME`. In FOLDER it writes the environment for the tests to `variables`, and appends the
# needs that could not be met to `missing`. The tests that need those are skipped.
set -uo pipefail

has() { command -v "$1" >/dev/null 2>&1; }

skip() {
  printf -- '-- skipped: %s\n' "$*"
  printf '%s\n' "$need" >>"$folder/missing"
}

install_packages() {
  [ "$#" -gt 0 ] || return 0
  if [ "$(id -u)" -ne 0 ] || ! has apt-get; then
    skip "$*: not installed, and only root can"
    return
  fi
  echo "apt-get install $*"
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends "$@" && return
  # A system that lacks one of them still gets the others.
  local package
  for package; do
    apt-get install -y -qq --no-install-recommends "$package" || skip "$package: not installable; tests that need it say so"
  done
}

# Installs a package of conda-forge in a folder of its own, unless its program is there. Prints the folder of that program.
from_conda() {
  local prefix="${TMPDIR:-/tmp}/faultline-$1" package="$2" program="$3"
  [ -x "$prefix/bin/$program" ] || { has micromamba && micromamba create -y -q -p "$prefix" -c conda-forge "$package" >&2; } || return 1
  printf '%s' "$prefix/bin"
}

install_servers() {
  local packages=()
  has redis-server || packages+=(redis-server)
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || has initdb || packages+=(postgresql)
  has pgbouncer || [ -x /usr/sbin/pgbouncer ] || packages+=(pgbouncer)
  has mariadbd || [ -x /usr/sbin/mariadbd ] || packages+=(mariadb-server-core)
  has cc || packages+=(gcc libc6-dev)
  has g++ || packages+=(g++)
  has etcd || packages+=(etcd-server)
  has gdb || packages+=(gdb)
  has genhtml || packages+=(lcov)
  has ss || packages+=(iproute2)
  has readelf || packages+=(binutils)
  has python3 || packages+=(python3)
  has mkfs.ext4 || [ -x /usr/sbin/mkfs.ext4 ] || packages+=(e2fsprogs)
  install_packages "${packages[@]}"
}

# Debian has neither MongoDB nor MySQL.
install_mongodb() {
  local bin
  if [ -z "${FAULTLINE_MONGODB:-}" ] && ! has mongod; then
    if bin="$(from_conda mongodb mongodb=8 mongod)"; then export FAULTLINE_MONGODB="$bin"; else skip "MongoDB: not installable; its tests say so"; fi
  fi
}

install_mysql() {
  local bin
  if [ -z "${FAULTLINE_MYSQL:-}" ]; then
    if bin="$(from_conda mysql mysql-server=9 mysqld)"; then export FAULTLINE_MYSQL="$bin"; else skip "MySQL: not installable; its tests say so"; fi
  fi
}

install_browsers() {
  local packages=()
  has chromium || packages+=(chromium)
  has chromium-headless-shell || packages+=(chromium-headless-shell)
  install_packages "${packages[@]}"
}

# Its `config` is the reference for the reading of Compose files, and needs no engine.
install_compose() {
  local bin
  if has docker-compose || docker compose version >/dev/null 2>&1; then return; fi
  if bin="$(from_conda compose docker-compose docker-compose)"; then
    export DOCKER_COMPOSE="$bin/docker-compose"
  else
    skip "docker-compose: not installable; the test that needs it says so"
  fi
}

# test/adopt/init/languages.real.test.ts sets up a service in each of these languages.
install_languages() {
  local packages=() bin
  has ruby || packages+=(ruby)
  /usr/bin/python3 -c 'import gunicorn, psycopg2' 2>/dev/null || packages+=(python3-gunicorn python3-psycopg2)
  install_packages "${packages[@]}"
  has go && return
  if bin="$(from_conda go go-nocgo go)"; then export GO="$bin/go"; else skip "Go: not installable; the test that needs it says so"; fi
}

install_actionlint() {
  local bin
  has actionlint && return
  if bin="$(from_conda actionlint actionlint actionlint)"; then
    export ACTIONLINT="$bin/actionlint"
  else
    skip "actionlint: not installable; the tests that need it say so"
  fi
}

# test/docs/real-bugs.real.test.ts replays the saved findings of the systems that were installed.
install_system() {
  if node examples/systems/install.mjs "$1" >/dev/null; then
    export REPLAYED_SYSTEMS="${REPLAYED_SYSTEMS:-} $1"
  else
    skip "$1: not installable; its findings are not replayed"
  fi
}

# Unpacks Node.js for another platform, unless it is there. Prints its executable.
fetch_foreign_node() {
  local folder="${TMPDIR:-/tmp}/faultline-node-26-$1" executable="$2" archive
  if [ ! -f "$folder/$executable" ]; then
    mkdir -p "$folder"
    archive="$folder/$(cd "$folder" && npm pack --silent "node-$1@26" | tail -n 1)"
    tar -xzf "$archive" -C "$folder" --strip-components=1 && rm "$archive" || return 1
  fi
  printf '%s' "$folder/$executable"
}

# Node.js 26 does not start in the Wine 8 of Debian 12. So the Wine of Debian 13 gets a root folder of its own, in which .ci/wine/wine runs it.
install_wine() {
  export WINE_ROOT="${TMPDIR:-/tmp}/faultline-wine-root" PATH="$PWD/.ci/wine:$PATH"
  if [ ! -x "$WINE_ROOT/usr/bin/wine" ]; then
    has mmdebstrap || install_packages mmdebstrap
    mmdebstrap --quiet --variant=essential --include=wine,wine64 trixie "$WINE_ROOT" http://deb.debian.org/debian
  fi
  export WINEPREFIX="${TMPDIR:-/tmp}/faultline-wine-10" WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
  if [ -f "$WINEPREFIX/ready" ] || { (cd / && wine wineboot -i) && touch "$WINEPREFIX/ready"; } >/dev/null 2>&1; then
    WINDOWS_NODE="$(fetch_foreign_node win-x64 bin/node.exe)" && export WINDOWS_NODE && return
  fi
  skip "Windows in Wine: Wine or Node.js for Windows is not installable"
}

install_qemu() {
  local libraries=/usr/aarch64-linux-gnu/lib/libatomic.so.1
  { has qemu-aarch64 && [ -e "$libraries" ]; } || install_packages qemu-user libc6-arm64-cross libstdc++6-arm64-cross libatomic1-arm64-cross
  if has qemu-aarch64 && [ -e "$libraries" ]; then
    ARM64_NODE="$(fetch_foreign_node linux-arm64 bin/node)" && export ARM64_NODE && return
  fi
  skip "arm64 in QEMU: QEMU or Node.js for arm64 is not installable"
}

install_clang_format() {
  has clang-format-14 || install_packages clang-format-14
}

folder="$1"
for need in "${@:2}"; do
  if [[ "$need" == system:* ]]; then install_system "${need#system:}"; else "install_$need"; fi
done
env -0 >"$folder/variables"
