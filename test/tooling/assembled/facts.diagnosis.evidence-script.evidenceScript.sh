export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$
for left in /run/kubewright/read.*; do
  case ${left##*.} in
    '*') ;;
    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;
  esac
done
kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }
trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1

( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'printf '\''\n$ %s\n'\'' '\''date -u'\''; date -u
printf '\''\n$ %s\n'\'' '\''uname -a'\''; uname -a
printf '\''\n$ %s\n'\'' '\''cat /etc/os-release'\''; cat /etc/os-release
printf '\''\n$ %s\n'\'' uptime; uptime
printf '\''\n$ %s\n'\'' '\''free -m'\''; free -m
printf '\''\n$ %s\n'\'' '\''df -Phl -x tmpfs -x overlay'\''; df -Phl -x tmpfs -x overlay
printf '\''\n$ %s\n'\'' '\''df -Pil -x tmpfs -x overlay'\''; df -Pil -x tmpfs -x overlay' 2>&1 | tail -c 524288
) > "$d/system_txt" 2> "$d/system_txt.error" </dev/null; echo $? > "$d/system_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'printf '\''\n$ %s\n'\'' '\''ip -brief address'\''; ip -brief address
printf '\''\n$ %s\n'\'' '\''ip route'\''; ip route
printf '\''\n$ %s\n'\'' '\''ip -6 route'\''; ip -6 route
printf '\''\n$ %s\n'\'' '\''ss -ltnup'\''; ss -ltnup
printf '\''\n$ %s\n'\'' '\''cat /etc/resolv.conf'\''; cat /etc/resolv.conf' 2>&1 | tail -c 524288
) > "$d/network_txt" 2> "$d/network_txt.error" </dev/null; echo $? > "$d/network_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'printf '\''\n$ %s\n'\'' '\''systemctl list-units --no-pager --all kubelet.service containerd.service '\''\'\'''\''kubewright-*'\''\'\'''\'''\''; systemctl list-units --no-pager --all kubelet.service containerd.service '\''kubewright-*'\''
printf '\''\n$ %s\n'\'' '\''systemctl list-units --no-pager --failed'\''; systemctl list-units --no-pager --failed' 2>&1 | tail -c 524288
) > "$d/units_txt" 2> "$d/units_txt.error" </dev/null; echo $? > "$d/units_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'printf '\''\n$ %s\n'\'' '\''crictl --timeout 5s pods'\''; crictl --timeout 5s pods
printf '\''\n$ %s\n'\'' '\''crictl --timeout 5s ps -a'\''; crictl --timeout 5s ps -a' 2>&1 | tail -c 524288
) > "$d/containers_txt" 2> "$d/containers_txt.error" </dev/null; echo $? > "$d/containers_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'printf '\''\n$ %s\n'\'' '\''ls -lR /etc/kubernetes /etc/kubewright /etc/cni/net.d'\''; ls -lR /etc/kubernetes /etc/kubewright /etc/cni/net.d' 2>&1 | tail -c 524288
) > "$d/files_txt" 2> "$d/files_txt.error" </dev/null; echo $? > "$d/files_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ ! -f /var/lib/kubelet/config.yaml ] || cat /var/lib/kubelet/config.yaml' 2>&1 | tail -c 524288
) > "$d/kubelet_config_yaml" 2> "$d/kubelet_config_yaml.error" </dev/null; echo $? > "$d/kubelet_config_yaml.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ ! -f /var/lib/kubelet/kubeadm-flags.env ] || cat /var/lib/kubelet/kubeadm-flags.env' 2>&1 | tail -c 524288
) > "$d/kubelet_kubeadm_flags_env" 2> "$d/kubelet_kubeadm_flags_env.error" </dev/null; echo $? > "$d/kubelet_kubeadm_flags_env.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubelet.service' 2>&1 | tail -c 524288
) > "$d/logs_kubelet_log" 2> "$d/logs_kubelet_log.error" </dev/null; echo $? > "$d/logs_kubelet_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u containerd.service' 2>&1 | tail -c 524288
) > "$d/logs_containerd_log" 2> "$d/logs_containerd_log.error" </dev/null; echo $? > "$d/logs_containerd_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubewright-api-proxy.service' 2>&1 | tail -c 524288
) > "$d/logs_api_proxy_log" 2> "$d/logs_api_proxy_log.error" </dev/null; echo $? > "$d/logs_api_proxy_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -k -p warning -n 200' 2>&1 | tail -c 524288
) > "$d/logs_kernel_log" 2> "$d/logs_kernel_log.error" </dev/null; echo $? > "$d/logs_kernel_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'for container in /var/log/pods/kube-system_coredns-*/* /var/log/pods/kube-system_kube-proxy-*/* /var/log/pods/kube-system_kube-router-*/* /var/log/pods/kube-system_metrics-server-*/* /var/log/pods/kube-flannel_*/*; do
  ls -tr "$container"/*.log 2>/dev/null | tail -n 2 | while read -r log; do printf '\''==> %s\n'\'' "$log"; tail -n 200 "$log"; done
done' 2>&1 | tail -c 524288
) > "$d/logs_addons_log" 2> "$d/logs_addons_log.error" </dev/null; echo $? > "$d/logs_addons_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubewright-virtual-address.service' 2>&1 | tail -c 524288
) > "$d/logs_virtual_address_log" 2> "$d/logs_virtual_address_log.error" </dev/null; echo $? > "$d/logs_virtual_address_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubewright-etcd-snapshots.service' 2>&1 | tail -c 524288
) > "$d/logs_etcd_snapshots_log" 2> "$d/logs_etcd_snapshots_log.error" </dev/null; echo $? > "$d/logs_etcd_snapshots_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubewright-snapshot-uploads.service' 2>&1 | tail -c 524288
) > "$d/logs_snapshot_uploads_log" 2> "$d/logs_snapshot_uploads_log.error" </dev/null; echo $? > "$d/logs_snapshot_uploads_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubewright-kubelet-approver.service' 2>&1 | tail -c 524288
) > "$d/logs_kubelet_approver_log" 2> "$d/logs_kubelet_approver_log.error" </dev/null; echo $? > "$d/logs_kubelet_approver_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'journalctl --no-pager -q -o short-iso -n 2000 -u kubewright-certificate-renewal.service' 2>&1 | tail -c 524288
) > "$d/logs_certificate_renewal_log" 2> "$d/logs_certificate_renewal_log.error" </dev/null; echo $? > "$d/logs_certificate_renewal_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ ! -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || cat /etc/kubernetes/manifests/kube-apiserver.yaml' 2>&1 | tail -c 524288
) > "$d/manifests_kube_apiserver_yaml" 2> "$d/manifests_kube_apiserver_yaml.error" </dev/null; echo $? > "$d/manifests_kube_apiserver_yaml.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'for container in /var/log/pods/kube-system_kube-apiserver-*/*; do
  ls -tr "$container"/*.log 2>/dev/null | tail -n 2 | while read -r log; do printf '\''==> %s\n'\'' "$log"; tail -n 1000 "$log"; done
done' 2>&1 | tail -c 524288
) > "$d/logs_kube_apiserver_log" 2> "$d/logs_kube_apiserver_log.error" </dev/null; echo $? > "$d/logs_kube_apiserver_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ ! -f /etc/kubernetes/manifests/kube-controller-manager.yaml ] || cat /etc/kubernetes/manifests/kube-controller-manager.yaml' 2>&1 | tail -c 524288
) > "$d/manifests_kube_controller_manager_yaml" 2> "$d/manifests_kube_controller_manager_yaml.error" </dev/null; echo $? > "$d/manifests_kube_controller_manager_yaml.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'for container in /var/log/pods/kube-system_kube-controller-manager-*/*; do
  ls -tr "$container"/*.log 2>/dev/null | tail -n 2 | while read -r log; do printf '\''==> %s\n'\'' "$log"; tail -n 1000 "$log"; done
done' 2>&1 | tail -c 524288
) > "$d/logs_kube_controller_manager_log" 2> "$d/logs_kube_controller_manager_log.error" </dev/null; echo $? > "$d/logs_kube_controller_manager_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ ! -f /etc/kubernetes/manifests/kube-scheduler.yaml ] || cat /etc/kubernetes/manifests/kube-scheduler.yaml' 2>&1 | tail -c 524288
) > "$d/manifests_kube_scheduler_yaml" 2> "$d/manifests_kube_scheduler_yaml.error" </dev/null; echo $? > "$d/manifests_kube_scheduler_yaml.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'for container in /var/log/pods/kube-system_kube-scheduler-*/*; do
  ls -tr "$container"/*.log 2>/dev/null | tail -n 2 | while read -r log; do printf '\''==> %s\n'\'' "$log"; tail -n 1000 "$log"; done
done' 2>&1 | tail -c 524288
) > "$d/logs_kube_scheduler_log" 2> "$d/logs_kube_scheduler_log.error" </dev/null; echo $? > "$d/logs_kube_scheduler_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ ! -f /etc/kubernetes/manifests/etcd.yaml ] || cat /etc/kubernetes/manifests/etcd.yaml' 2>&1 | tail -c 524288
) > "$d/manifests_etcd_yaml" 2> "$d/manifests_etcd_yaml.error" </dev/null; echo $? > "$d/manifests_etcd_yaml.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c 'for container in /var/log/pods/kube-system_etcd-*/*; do
  ls -tr "$container"/*.log 2>/dev/null | tail -n 2 | while read -r log; do printf '\''==> %s\n'\'' "$log"; tail -n 1000 "$log"; done
done' 2>&1 | tail -c 524288
) > "$d/logs_etcd_log" 2> "$d/logs_etcd_log.error" </dev/null; echo $? > "$d/logs_etcd_log.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ -f /etc/kubernetes/manifests/etcd.yaml ] || exit 0
etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s -w table endpoint status
etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s -w table member list' 2>&1 | tail -c 524288
) > "$d/etcd_txt" 2> "$d/etcd_txt.error" </dev/null; echo $? > "$d/etcd_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ -f /etc/kubernetes/admin.conf ] || exit 0
kubectl() {
  own=$(sed -n '\''s/^ *server: *//p'\'' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((8 * ${KW_FACTOR:-1}))s get --raw '\''/readyz?verbose'\''' 2>&1 | tail -c 524288
) > "$d/api_readyz_txt" 2> "$d/api_readyz_txt.error" </dev/null; echo $? > "$d/api_readyz_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ -f /etc/kubernetes/admin.conf ] || exit 0
kubectl() {
  own=$(sed -n '\''s/^ *server: *//p'\'' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((8 * ${KW_FACTOR:-1}))s get nodes -o wide' 2>&1 | tail -c 524288
) > "$d/api_nodes_txt" 2> "$d/api_nodes_txt.error" </dev/null; echo $? > "$d/api_nodes_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ -f /etc/kubernetes/admin.conf ] || exit 0
kubectl() {
  own=$(sed -n '\''s/^ *server: *//p'\'' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((8 * ${KW_FACTOR:-1}))s get pods -n kube-system -o wide' 2>&1 | tail -c 524288
) > "$d/api_system_pods_txt" 2> "$d/api_system_pods_txt.error" </dev/null; echo $? > "$d/api_system_pods_txt.exit" ) &
( ( timeout -k 1 $((20 * ${KW_FACTOR:-1})) sh -c '[ -f /etc/kubernetes/admin.conf ] || exit 0
kubectl() {
  own=$(sed -n '\''s/^ *server: *//p'\'' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((8 * ${KW_FACTOR:-1}))s get events -A --field-selector type=Warning' 2>&1 | tail -c 524288
) > "$d/api_warnings_txt" 2> "$d/api_warnings_txt.error" </dev/null; echo $? > "$d/api_warnings_txt.exit" ) &
wait

wait
printf '{'
for f in system_txt network_txt units_txt containers_txt files_txt kubelet_config_yaml kubelet_kubeadm_flags_env logs_kubelet_log logs_containerd_log logs_api_proxy_log logs_kernel_log logs_addons_log logs_virtual_address_log logs_etcd_snapshots_log logs_snapshot_uploads_log logs_kubelet_approver_log logs_certificate_renewal_log manifests_kube_apiserver_yaml logs_kube_apiserver_log manifests_kube_controller_manager_yaml logs_kube_controller_manager_log manifests_kube_scheduler_yaml logs_kube_scheduler_log manifests_etcd_yaml logs_etcd_log etcd_txt api_readyz_txt api_nodes_txt api_system_pods_txt api_warnings_txt; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in system_txt network_txt units_txt containers_txt files_txt kubelet_config_yaml kubelet_kubeadm_flags_env logs_kubelet_log logs_containerd_log logs_api_proxy_log logs_kernel_log logs_addons_log logs_virtual_address_log logs_etcd_snapshots_log logs_snapshot_uploads_log logs_kubelet_approver_log logs_certificate_renewal_log manifests_kube_apiserver_yaml logs_kube_apiserver_log manifests_kube_controller_manager_yaml logs_kube_controller_manager_log manifests_kube_scheduler_yaml logs_kube_scheduler_log manifests_etcd_yaml logs_etcd_log etcd_txt api_readyz_txt api_nodes_txt api_system_pods_txt api_warnings_txt; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
