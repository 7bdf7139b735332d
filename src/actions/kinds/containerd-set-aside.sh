# Volumes are mounted only inside containers, and end with them. The data is renamed and not copied, because it is
# large. A rename does not cross a mount. Only the copy of an earlier rebuild is deleted.
# The networks of the pods go with their addresses, or a new pod would get an address that still answers.

GRACE_SECONDS=

. "$NETWORKS"
. "$EVICTION_SHELL"
root=$(containerd config dump | sed -n "s/^root = ['\"]\(.*\)['\"]$/\1/p")
[ -d "$root" ] || { echo 'containerd does not name its data folder'; exit 1; }
[ ! -S /run/docker.sock ] || { echo 'Docker runs on this node, and may share the data of containerd'; exit 1; }
aside=$root/kubewright-damaged
if grep -qF " $aside/" /proc/self/mounts; then echo "something is mounted below $aside"; exit 1; fi

# The node may pull all its images again. With less free space than its threshold, the kubelet evicts pods.
size_of() { du -skxc "$@" 2> /dev/null | awk 'END { print $1 }'; }
disk=$(df -Pk "$root" | awk 'END { print $2, $4 }')
reserve=$(kw_threshold imagefs "${disk% *}")
lacking=$(($(size_of "$root"/io.containerd.*) + reserve - ${disk#* } - $(size_of "$aside")))
if [ "$lacking" -gt 0 ]; then
  echo "$root needs $((lacking / 1024 + 1)) MiB more to keep the old images next to new ones. Nothing was stopped"
  echo 'Free that space. Or drain the node, stop containerd, and delete the folders io.containerd.* there'
  exit 1
fi

systemctl stop kubelet.service containerd.service
networks=$(kw_networks)

# As with the kubelet, only the first process of a container gets SIGTERM, and ends its children in its own order.
# The end of a sandbox would kill all containers that share its process namespace.
firsts=
for p in /proc/[0-9]*; do
  grep -qs kubepods "$p/cgroup" || continue
  parent=$(sed -n '/^Name:.pause$/q; s/^PPid:.//p' "$p/status" 2> /dev/null) || continue
  [ -z "$parent" ] || grep -qs kubepods "${p%/*}/$parent/cgroup" || firsts="$firsts $p"
done
for p in $firsts; do kill -TERM "${p##*/}" 2> /dev/null || :; done
# A zombie has no command line.
have_ended() { for p in $firsts; do ! grep -qsa . "$p/cmdline" || return 1; done; }
kw_until "$GRACE_SECONDS" 'the containers to end after SIGTERM' have_ended || :
for p in /proc/[0-9]*; do
  grep -qs kubepods "$p/cgroup" || grep -qsa 'containerd-shim.*k8s\.io' "$p/cmdline" || continue
  kill -KILL "${p##*/}" 2> /dev/null || :
done

kw_unmount /run/containerd; kw_remove_networks $networks
rm -rf --one-file-system "$aside" /run/containerd/io.containerd.*; mkdir -m 700 "$aside"
for part in "$root"/io.containerd.*; do [ ! -e "$part" ] || mv -T "$part" "$aside/${part##*/}"; done
rm -f /var/lib/cni/networks/*/[0-9a-f]*; sync -f "$root"
