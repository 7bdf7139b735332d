/**
 * `kw_foreign /proc/PID`: whether a process belongs to a pod that was made through the API, or to the login of a user
 * other than root. Such a process can have any name and arguments, so it says nothing about its node.
 * The control group decides, because no pod can leave its own. A pod from the API has a uid of five parts.
 * The uid of a static pod is one digest (kubelet, `pkg/kubelet/config/common.go`). systemd's names have `_` for `-`.
 */
export const FOREIGN_PROCESS_SHELL = `
kw_foreign() {
  while read -r group; do
    case $group in *pod????????[-_]????[-_]????[-_]????[-_]????????????*|*/user-[1-9]*.slice/*) return 0 ;; esac
  done < "$1/cgroup"
  return 1
} 2>/dev/null`.trim();

/**
 * `kw_pids NAME`: processes of the program with exactly this name. The kernel cuts names after 15 letters, which makes
 * kube-controller-manager and Calico's kube-controllers equal. Skips processes in a pod's network, which belong to
 * another cluster, and all that a pod from the API can have started.
 */
export const PIDS_SHELL = `${FOREIGN_PROCESS_SHELL}
kw_pids() {
  begin=$(printf %.15s "$1"); network=$(readlink /proc/self/ns/net)
  for process in /proc/[0-9]*; do
    { read -r name < "$process/comm"; } 2>/dev/null || continue
    [ "$name" = "$begin" ] && [ "$(readlink "$process/ns/net")" = "$network" ] || continue
    kw_foreign "$process" && continue
    program=$(readlink "$process/exe") || continue
    program=\${program%" (deleted)"}
    [ "\${program##*/}" = "$1" ] && printf '%s ' "\${process##*/}"
  done
  return 0
}`;
