#!/bin/sh
# Upgrades the same cluster as apply to another patch release with the same files. It runs only the commands of kubeadm,
# one node after another, and checks or saves nothing. Like apply, it does not restart etcd, whose version stays.
# usage: upgrade.sh WORK VERSION. scripts/bench/upgrade.ts creates the directory.
# It contains hosts (NAME ROLE a line), ssh_config, programs (paths), images/ROLE (paths of archives).
set -eu
work=$1
version=$2
names=$(cut -d' ' -f1 "$work/hosts")
first=$(sed -n 's/ control-plane$//p' "$work/hosts" | sed -n 1p)

on() {
  name=$1
  shift
  ssh -F "$work/ssh_config" "$name" "$@"
}

send() {
  while read -r program; do
    on "$1" "cat > /root/${program##*/} && chmod 755 /root/${program##*/}" < "$program"
  done < "$work/programs"
  while read -r archive; do
    on "$1" 'ctr -n k8s.io images import --local - > /dev/null' < "$archive"
  done < "$work/images/$(sed -n "s/^$1 //p" "$work/hosts")"
}

upgrade() {
  on "$1" sh -eu -s "$2" "$version" << 'END' > /dev/null
cat > /run/kubeadm.yaml << YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: UpgradeConfiguration
apply:
  kubernetesVersion: v$2
  etcdUpgrade: false
  ignorePreflightErrors: [SystemVerification]
  imagePullPolicy: Never
  patches: { directory: /etc/kubewright/patches }
node:
  etcdUpgrade: false
  ignorePreflightErrors: [SystemVerification]
  imagePullPolicy: Never
  patches: { directory: /etc/kubewright/patches }
YAML
case $1 in
  apply) /root/kubeadm upgrade apply --yes --config /run/kubeadm.yaml ;;
  node) /root/kubeadm upgrade node --config /run/kubeadm.yaml ;;
esac
for program in kubeadm kubelet kubectl; do
  if path=$(command -v "$program"); then mv -f "/root/$program" "$path"; fi
done
systemctl restart kubelet
END
  on "$first" "export KUBECONFIG=/etc/kubernetes/admin.conf
    until [ \"\$(kubectl get node $1 -o 'jsonpath={.status.nodeInfo.kubeletVersion}')\" = v$version ]; do
      sleep 0.5
    done
    kubectl wait --for=condition=Ready --timeout=180s node/$1 > /dev/null"
}

pids=
for name in $names; do
  send "$name" &
  pids="$pids $!"
done
for pid in $pids; do wait "$pid"; done
for name in $names; do
  if [ "$name" = "$first" ]; then upgrade "$name" apply; else upgrade "$name" node; fi
done
on "$first" 'export KUBECONFIG=/etc/kubernetes/admin.conf
  kubectl -n kube-system rollout status daemonset/kube-proxy --timeout=180s > /dev/null &&
    kubectl -n kube-system rollout status deployment/coredns --timeout=180s > /dev/null'
