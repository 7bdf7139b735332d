#!/bin/sh
# Installs what this checkout needs. Does nothing if nothing is missing.
#   setup.sh npm             npm packages only
#   setup.sh PURPOSE...      also the Debian packages for these purposes in host-packages.txt.
#                            Exits with 1 if apt cannot install them
#   setup.sh                 for all purposes
#   setup.sh demo            as for lab, but first reports all that this host lacks for make demo
#   setup.sh willing ...     continues without Debian packages that cannot be installed
set -eu
cd "$(dirname "$0")/.."
is_willing=false
if [ "${1:-}" = willing ]; then is_willing=true; shift; fi
target=TARGET
if [ "${1:-}" = demo ]; then target=demo; set -- lab; fi
purposes="${*:-$(sed -n 's/^\[\(.*\)\]$/\1/p' scripts/host-packages.txt | tr '\n' ' ')}"

say() { echo "setup: $*"; }

is_unfit=false
lacks() { say "$*"; is_unfit=true; }

check_node() {
  advice="kubewright needs Node 26 or newer. Install it from https://nodejs.org"
  [ -z "${SUDO_USER:-}" ] || advice="$advice. If sudo hides your own Node, run: $(sudo_command) make $target"
  command -v node >/dev/null 2>&1 || { lacks "Node is not on the PATH; $advice"; return; }
  node -e 'process.exit(parseInt(process.versions.node, 10) >= 26 ? 0 : 1)' || lacks "this is Node $(node --version); $advice"
}

# sudo replaces PATH, which hides a Node from nvm, and drops proxies. dpkg needs sbin, which a user's PATH may lack.
sudo_command() {
  kept=$(awk 'BEGIN { for (name in ENVIRON)
    if (toupper(name) ~ /^(KUBEWRIGHT_[A-Z_]+|(HTTPS?_|NO_|GO)PROXY|GO(NO)?SUMDB|XDG_STATE_HOME|NODE_EXTRA_CA_CERTS)$/)
      printf "%s%s", n++ ? "," : " --preserve-env=", name }')
  echo "sudo$kept env \"PATH=\$PATH:/usr/sbin:/sbin\""
}

check_demo_host() {
  [ "$(uname -s)" = Linux ] || { lacks "the demo needs Linux. Run it in a virtual machine"; return; }
  [ "$(getconf _NPROCESSORS_ONLN || echo 2)" -ge 2 ] || lacks "a control plane needs 2 processors, and this host has 1"
  awk '$1 == "MemTotal:" && $2 < 3500000 { exit 1 }' /proc/meminfo || lacks "the demo needs 4 GB of memory"
  [ -d node_modules ] || command -v npm >/dev/null 2>&1 || lacks "npm is not on the PATH. It comes with Node"
  labs=${XDG_STATE_HOME:-/root}
  [ "$(id -u)" != 0 ] || labs=${XDG_STATE_HOME:-${HOME:-/root}/.local/state}/kubewright/labs
  until [ -e "$labs" ]; do labs=$(dirname "$labs"); done
  df -Pk "$labs" | awk 'NR == 2 && ($4 < $2 * 0.15 || $4 < 5000000) { exit 1 }' ||
    lacks "less than 5 GB or 15% of the disk of $labs is free, so the kubelets would accept no pods. Free some space, or set XDG_STATE_HOME to another disk"
  if command -v dpkg-query >/dev/null 2>&1; then
    missing="$(missing_packages)"
    [ -z "$missing" ] || say "the demo will install these Debian packages:$missing"
  fi
  [ "$(id -u)" != 0 ] || return 0
  # With make setup first, the npm packages belong to the user.
  as_root="$(sudo_command) make demo"
  command -v sudo >/dev/null 2>&1 || as_root="su -c \"PATH='\$PATH:/usr/sbin:/sbin' make demo\""
  lacks "the demo needs root. Run: make setup && $as_root"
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
  ! command -v go >/dev/null 2>&1 || return 0
  [ ! -x /usr/local/go/bin/go ] || { say "to build programs with source \`go\`, add /usr/local/go/bin to the PATH"; return; }
  say "Go is not installed, so source \`go\` cannot build programs here (https://go.dev/dl)"
}

check_node
[ "$target" != demo ] || check_demo_host
if $is_unfit; then exit 1; fi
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
