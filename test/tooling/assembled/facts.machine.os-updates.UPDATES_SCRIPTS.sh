export LC_ALL=C DEBIAN_FRONTEND=noninteractive PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
! grep -qsx kured /proc/[0-9]*/comm || echo '#rebooter kured'
! apt-config dump | grep -qiE '^Unattended-Upgrade::Automatic-Reboot "(true|yes|1)"' || echo '#rebooter unattended-upgrades'
lists=$(mktemp -d /var/tmp/kubewright-lists.XXXXXX) || exit 1
trap 'rm -rf "$lists"' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE
chmod 755 "$lists"; umask 022
find /var/lib/apt/lists -maxdepth 1 -type f ! -name lock -exec cp -p -t "$lists" {} +
set -- -o "Dir::State::Lists=$lists" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=
said=$(apt-get update -q "$@" -o APT::Update::Error-Mode=any 2>&1) || printf '%s\n' "$said" | grep '^E: ' | sed 's/^E:/#dead/'
apt-get indextargets --no-release-info 'Created-By: Packages' | grep -q . || echo '#sourceless'
apt-get upgrade --simulate --with-new-pkgs "$@" 2>&1 && echo '#complete'
:
