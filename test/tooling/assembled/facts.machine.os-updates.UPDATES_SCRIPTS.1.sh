export LC_ALL=C DEBIAN_FRONTEND=noninteractive PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
! grep -qsx kured /proc/[0-9]*/comm || echo '#rebooter kured'
! grep -qsE '^reboot *= *when' /etc/dnf/automatic.conf || echo '#rebooter dnf-automatic'
dnf repolist --quiet --enabled | grep -q . || echo '#sourceless'
list() { said=$(dnf upgrade --refresh --assumeno --setopt=install_weak_deps=False "--setopt=*.skip_if_unavailable=$1" 2>&1) || printf '%s\n' "$said" | grep -q '^Operation aborted'; }
list False || { printf '%s\n' "$said" | grep '^Error: Failed to download' | sed 's/^Error:/#dead/'; list True; } || { printf '%s\n' "$said"; exit 0; }
rpm -qa --qf '#has %{NAME}.%{ARCH} %|EPOCH?{%{EPOCH}:}:{}|%{VERSION}-%{RELEASE}\n'
printf '%s\n%s\n' "$said" '#complete'
