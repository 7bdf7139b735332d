#!/bin/sh
# Installs what this checkout needs. Does nothing if nothing is missing.
#   setup.sh npm             npm packages only
#   setup.sh PURPOSE...      also the Debian packages for these purposes in host-packages.txt.
#                            Exits with 1 if apt cannot install them
#   setup.sh                 for all purposes
#   setup.sh willing ...     continues without Debian packages that cannot be installed
set -eu
cd "$(dirname "$0")/.."
is_willing=false
if [ "${1:-}" = willing ]; then is_willing=true; shift; fi
purposes="${*:-$(sed -n 's/^\[\(.*\)\]$/\1/p' scripts/host-packages.txt | tr '\n' ' ')}"

say() { echo "setup: $*"; }

check_node() {
  command -v node >/dev/null 2>&1 || { say "Node is not installed; kubewright needs Node 20.19 or newer"; exit 1; }
  node -e 'const [a, b] = process.versions.node.split(".").map(Number);
    process.exit(a > 20 || (a === 20 && b >= 19) ? 0 : 1)' ||
    { say "this is Node $(node --version); kubewright needs 20.19 or newer"; exit 1; }
}

npm_packages() {
  # npm writes this file last, so an interrupted installation starts again.
  installed=node_modules/.package-lock.json
  if [ -e "$installed" ] && ! [ package-lock.json -nt "$installed" ]; then return 0; fi
  say "installing npm packages (npm ci)"
  npm ci --no-audit --no-fund
  touch "$installed"
}

wanted_packages() {
  awk -v wanted=" $purposes " '
    { sub(/#.*/, "") }
    /^\[/ { is_wanted = index(wanted, " " substr($1, 2, length($1) - 2) " "); next }
    is_wanted && NF > 0 && !seen[$1]++ { printf " %s", $1 }' scripts/host-packages.txt
}

missing_packages() {
  for package in $(wanted_packages); do
    [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] ||
      printf ' %s' "$package"
  done
}

host_packages() {
  # Each command checks for the programs that it needs, so other systems can continue.
  if ! command -v dpkg-query >/dev/null 2>&1 || ! command -v apt-get >/dev/null 2>&1; then
    advice="If a command lacks a program, install the equivalents of these Debian packages"
    say "this system has no apt. $advice:$(wanted_packages)"
    return 0
  fi
  missing="$(missing_packages)"
  [ -n "$missing" ] || return 0
  as_root=
  if [ "$(id -u)" != 0 ]; then
    command -v sudo >/dev/null 2>&1 ||
      { say "missing Debian packages:$missing; run as root: apt-get install$missing"; return 1; }
    as_root=sudo
  fi
  say "installing missing Debian packages:$missing"
  $as_root apt-get -o DPkg::Lock::Timeout=300 update -q || return 1
  # shellcheck disable=SC2086 # one word per package
  $as_root env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -q --yes \
    --no-install-recommends $missing
}

check_go() {
  command -v go >/dev/null 2>&1 || [ -x /usr/local/go/bin/go ] ||
    say "Go is not installed, so source \`go\` cannot build programs here (https://go.dev/dl)"
}

check_node
npm_packages
if [ "$purposes" = npm ]; then
  command -v ssh >/dev/null 2>&1 || say "ssh is not installed; kubewright needs OpenSSH's client to reach nodes"
  exit 0
fi
if ! host_packages; then
  $is_willing || exit 1
  say "continuing without them. Commands that need them will report it"
fi
case " $purposes " in *" build "*) check_go ;; esac
