# `check_fstab`. A boot ends in emergency mode if a mount fails that local-fs.target requires. systemd's generator says
# which those are, and only writes into the given folder. `findmnt --verify` also rejects entries with nofail, and
# types such as ntfs3.

setting() { sed -n "s/^$1=//p" "$mount" | sed 's/%%/%/g'; }
# An encrypted volume that is closed now may bring any device.
has_closed_volume() {
  [ -f /etc/crypttab ] && awk '$1 ~ /^[^#]/ && $4 !~ /noauto/ { print $1 }' /etc/crypttab |
    while read -r name; do [ -e "/dev/mapper/$name" ] || echo "$name"; done | grep -q .
}
knows_type() {
  case $1 in '' | auto | none | *,* | *.*) return 0 ;; esac
  awk '{ print $NF }' /proc/filesystems | grep -qxF -e "$1" || command -v "mount.$1" > /dev/null ||
    modprobe -R "fs-$1" > /dev/null 2>&1 || findmnt -n -M "$where" > /dev/null ||
    # After an update, the running kernel may have lost its modules.
    grep -qsxF -e "alias fs-$1 $1" /lib/modules/*/modules.alias
}
check_mount() {
  what=$(setting What); where=$(setting Where); type=$(setting Type)
  # The initrd mounts the first two. Another unit may make the source of the last.
  case $where in / | /usr) return 0 ;; esac
  case ,$(setting Options), in *,x-systemd.requires* | *,x-systemd.after=* | *,bind,* | *,rbind,*) return 0 ;; esac
  case $what in /dev/*) [ -e "$what" ] || has_closed_volume || report no-device /etc/fstab "$what for $where" ;; esac
  knows_type "$type" || report no-type /etc/fstab "$type for $where"
}
check_fstab() {
  unit=machine; generator=/usr/lib/systemd/system-generators/systemd-fstab-generator
  [ -x "$generator" ] || generator=${generator#/usr}
  mkdir "$d/units"
  # It also fails for a duplicate entry, which the boot survives.
  said=$(SYSTEMD_LOG_TARGET=console in_time "$generator" "$d/units" "$d/units" "$d/units" 2>&1) || [ $? = 1 ] ||
    { report unchecked /etc/fstab "${said:-the generator of systemd gave no answer}"; return; }
  for mount in "$d"/units/local-fs.target.requires/*.mount; do
    # A unit in /etc replaces the entry, or masks it.
    [ ! -f "$mount" ] || [ -e "/etc/systemd/system/${mount##*/}" ] || check_mount
  done
}
