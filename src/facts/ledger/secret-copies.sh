# Functions that print the paths of copies of the cluster's keys or etcd data. No ledger has them.
# - `kw_kept_copies`: from restores, recoveries, repairs and rollbacks. The files next to them are the user's originals.
# - `kw_snapshot_folders`: unless they are empty, or on a file server. A link counts if it leads to our snapshots.
# - `kw_kubespray_backups`: Kubespray saves etcd before it restarts a member.
# - `kw_admin_copies`: kubeadm and Kubespray copy `admin.conf` to a home directory. A kubeconfig with another cluster
#   or user is the user's own. A home directory on a file server also belongs to other machines.

KEPT_DIR=
SNAPSHOT_DIR=
OLD_SNAPSHOT_DIR=
KUBELET_CONF=
ADMIN_CONF=
KUBESPRAY_BACKUPS=

kw_kept_copies() {
  for copy in "$KEPT_DIR"/before-restore-* "$KEPT_DIR"/etcd-* "$KEPT_DIR"/damaged-* "$KEPT_DIR"/way-back-*; do
    [ ! -d "$copy" ] || printf '%s\n' "$copy"
  done
}
kw_snapshot_folders() {
  for copy in "$SNAPSHOT_DIR" "$OLD_SNAPSHOT_DIR"; do
    named='*'; [ ! -L "$copy" ] || named='*.pki.tar'
    [ -z "$(find -H "$copy" -mindepth 1 -maxdepth 1 -name "$named" 2> /dev/null | head -n 1)" ] ||
      ! df -l "$copy" > /dev/null 2>&1 || printf '%s\n' "$copy"
  done
}
kw_kubespray_backups() {
  [ ! -f /etc/ssl/etcd/ssl/ca.pem ] || find /var/backups -maxdepth 1 -type d -path "$KUBESPRAY_BACKUPS" 2> /dev/null
}
kw_admin_copies() {
  {
    find /root/.kube -maxdepth 1 -name config -type f
    ! df -l /home > /dev/null || find /home -xdev -maxdepth 3 -path '*/.kube/config' -type f
  } 2> /dev/null | while IFS= read -r copy; do
    [ "$(grep -cE '^( *server|- name): ' "$copy")" = 2 ] && grep -qE '^- name: kubernetes-(super-)?admin' "$copy" &&
      grep -shE '^ *(server|certificate-authority-data): ' "$KUBELET_CONF" "$ADMIN_CONF" | grep -qxFf - "$copy" &&
      printf '%s\n' "$copy"
  done
}
