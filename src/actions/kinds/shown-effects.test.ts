import { expect, it } from 'vitest';
import { actionExamples as examples } from '../testing/action-examples.ts';
import { kindOf } from '../kinds.ts';

it('shows of each action what it runs, restarts and writes', () => {
  const shown = examples.map((action) => {
    const { command, restarts, knownAfter, file } = kindOf(action).details();
    return [
      action.kind,
      command,
      restarts && `restarts ${restarts}`,
      knownAfter,
      file && `${file.path} ${file.mode} ${file.owner}`,
    ]
      .filter((part) => part !== undefined)
      .join(' | ');
  });
  expect(`\n${shown.join('\n')}\n`).toMatchInlineSnapshot(`
    "
    addon-begun
    addon-object-absent | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache delete --raw /apis/apps/v1/namespaces/shop/deployments/web   # only with the UID u1
    addon-objects | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache apply --server-side --field-manager=kubewright-shop -f -
    addon-patched | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache patch --type=merge --field-manager=helm   # Deployment shop/web
    addon-ready
    addon-recorded
    helm-release | helm upgrade --install shop CHART --namespace=shop --server-side=true --skip-crds --reset-values --history-max=5 --wait
    helm-release-absent | helm uninstall shop --namespace=shop --ignore-not-found --wait
    images-released | ctr -n k8s.io images label -- registry.example.com/web:1 io.cri-containerd.pinned=
    tokens-absent | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system delete secret --ignore-not-found bootstrap-token-abcdef bootstrap-token-ghijkl
    workload-variables-absent | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system set env daemonset/kube-proxy HTTP_PROXY- NO_PROXY- | restarts the pods of kube-system/DaemonSet/kube-proxy, one after another
    etcd-alone | cp -a /var/lib/etcd/member /var/lib/kubewright/kept/etcd-3-42
    etcd --force-new-cluster | restarts the control plane of cp-1
    etcd-compacted | etcdctl compact REVISION
    etcd-defragmented | etcdctl defrag
    certificates-written | kubeadm certs renew all | restarts kubelet, kube-controller-manager, kube-scheduler
    kubelet-client-certificate | restarts kubelet
    kubelet-key
    kubelet-signature
    kubelet-back | kubectl get node w-1
    node-cordon | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache cordon w-1
    reboot | systemctl reboot | restarts the machine
    reboots-noted
    updates-downloaded
    updates-installed | apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=300 --no-remove libc6=2.36-10
    admin-binding | kubectl replace --force -f binding.json | binding.json 0600 root:root
    budgets-asked | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache drain w-1 --dry-run=server --ignore-daemonsets --delete-emptydir-data --force --timeout=20s
    files-recreated | kubeadm init phase kubelet-start --config kubeadm.yaml
    kubeadm init phase certs apiserver --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    member-rebuilt | mv /var/lib/etcd/member /var/lib/kubewright/kept/damaged-TIME
    etcdctl member add cp-2 --learner --peer-urls=https://10.0.0.12:2380 | restarts the control plane
    node-started | restarts kube-scheduler
    object-repaired | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache patch -n kube-system service/kube-dns --type=json --patch-file object.json | object.json 0600 root:root
    pods-replaced | restarts the pods of kube-system/DaemonSet/kube-proxy, pods of add-ons that are not ready
    pods-replaced | restarts the pod of kube-system/DaemonSet/kube-proxy on w-1
    state-set-aside | restarts kubelet.service
    state-set-aside | restarts all pods
    absent | rm -f /etc/kubernetes/super-admin.conf
    addons-upgraded | kubectl -n kube-system set image deployment/coredns; kubeadm upgrade node phase addon kube-proxy --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    api-serving | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --server https://10.0.0.12:6443 get --raw /readyz
    kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n default get endpointslices -l kubernetes.io/service-name=kubernetes
    certificates-renewed | kubeadm certs renew all | restarts kube-scheduler
    component-settings | restarts kube-scheduler | /etc/kubernetes/manifests/kube-scheduler.yaml same mode same owner
    config-map-entry | kube-system/kubeadm-config: ClusterConfiguration ConfigMap of all nodes
    control-plane-marked | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache label node cp-2 --overwrite node-role.kubernetes.io/control-plane= node.kubernetes.io/exclude-from-external-load-balancers=
    kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache taint node cp-2 --overwrite node-role.kubernetes.io/control-plane:NoSchedule
    control-plane-retired
    connections-forgotten | conntrack -D -p tcp --dst-nat --reply-src 10.0.0.12 --reply-port-src 6443
    endpoint-absent | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache get -n default endpointslices -l kubernetes.io/service-name=kubernetes -o 'jsonpath={range .items[*].endpoints[*]}{.addresses[0]}{"\\n"}{end}'
    etcd-set-aside | mv /var/lib/etcd/member /var/lib/kubewright/kept/etcd-3-41 | restarts the control plane of cp-2, which stops until it joins again
    cluster-keys | kubeadm init phase certs ca|front-proxy-ca|etcd-ca|sa --config kubeadm.yaml
    encryption-keys
    encryption-secret
    endpoint-answers | openssl s_client -connect api.demo.kubewright.internal:7443 -servername api.demo.kubewright.internal -verify_hostname api.demo.kubewright.internal -verify_return_error -CAfile ca.crt
    node-set-aside | cp -a /etc/kubernetes /var/lib/kubewright/kept/before-restore-2026-01-31T120000Z
    mv /var/lib/etcd/member /var/lib/kubewright/kept/before-restore-2026-01-31T120000Z | restarts all pods on cp-1
    etcd-saved | etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=2s --command-timeout=4s snapshot save /var/lib/kubewright/snapshots/before-1.37.2-etcd-3.6.8.db
    etcd-handed-over | etcdctl move-leader ID
    address-free | ip neighbour show to 10.0.0.100 dev eth0
    address-given-up | systemctl stop kubewright-virtual-address.service
    address-handed-over | systemctl try-restart kubewright-virtual-address.service
    address-served | curl -q -sf -o /dev/null --noproxy '*' --max-time 2 --cacert /etc/kubernetes/pki/ca.crt https://10.0.0.100:6443/readyz
    etcd-restored | etcdutl snapshot restore SNAPSHOT --bump-revision 1000000000 --mark-compacted
    etcdctl del --prefix /registry/minions/
    etcdctl del --prefix /registry/csinodes/
    etcdctl del --prefix /registry/leases/
    etcdctl del --prefix /registry/masterleases/
    etcdctl del --prefix /registry/peerserverleases/
    etcdctl del --prefix /registry/events/
    etcdctl del --range /registry/pods/ /registry/pods/shop/web-1
    etcdctl del --range '/registry/pods/shop/web-1!' /registry/pods0
    file | /etc/hosts 644 root:root
    file | holds values that exist only during the run | /etc/kubewright/ca.crt 644 root:root
    given-back | systemctl enable containerd.service
    systemctl disable kubelet.service
    rm /etc/crictl.yaml
    cp -p /var/lib/kubewright/backup/d0 /etc/hosts   # file 644 root:root
    ln -sfn /opt/kubectl /usr/local/bin/kubectl
    rm -r /opt/cni
    find /usr/libexec/kubernetes -mindepth 1 -delete
    find /var/lib/etcd -mindepth 1 -delete
    rmdir /etc/containerd/certs.d
    rmdir /etc/containerd
    sysctl -w net.ipv4.ip_forward=0
    images | crictl pull registry.k8s.io/pause@sha256:1
    images | ctr -n k8s.io images import --local ARCHIVE   # pause:3.10 flannel:1
    kubeadm-addon | kubeadm init phase addon coredns --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    etcd-founded | etcdutl snapshot restore EMPTY_SNAPSHOT --initial-cluster cp-1=https://10.0.0.11:2380,cp-2=https://10.0.0.12:2380
    founder-prepared | kubeadm init phase preflight --config kubeadm.yaml
    kubeadm-init | kubeadm init --config kubeadm.yaml --skip-token-print --skip-phases=preflight,show-join-command | kubeadm.yaml 0600 root:root
    kubeadm-init | kubeadm init --config kubeadm.yaml --skip-token-print --skip-phases=preflight,upload-config,addon/kube-proxy,show-join-command
    kubeadm init phase upload-config all --config kubeadm.yaml
    kubeadm init phase addon kube-proxy --print-manifest --config kubeadm.yaml   # applied with kubewright's defaults | kubeadm.yaml 0600 root:root
    kubeadm-init | kubeadm init --config kubeadm.yaml --skip-token-print | kubeadm.yaml 0600 root:root
    kubeadm-join | kubeadm join --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    kubeadm-join | kubeadm join --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    kubeadm-manifest | kubeadm init phase control-plane scheduler --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    kubeadm-reset | kubeadm reset --force --skip-phases=remove-etcd-member
    kubeadm-upgraded | kubeadm upgrade apply --yes --config kubeadm.yaml | restarts kube-apiserver | kubeadm.yaml 0600 root:root
    upgrade-proven | kubectl --server https://10.0.0.11:6443 get --raw /readyz
    kubeconfig-server | server: https://10.0.0.11:6443  ->  server: https://api.demo.kubewright.internal:7443
    kubelet-addresses | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system patch configmap kubewright-addresses --type=merge -p '{"data":{"cp-1":"10.0.0.11","w-1":"10.0.0.21","own_cp-1":"true","own_w-1":"true"}}'
    kubelet-certificate
    kubeconfig-server | server: https://10.0.0.11:6443  ->  server: https://10.0.0.12:6443 | restarts kubelet.service
    port-certificates
    kubelet-prepared | kubeadm upgrade node --config kubeadm.yaml | kubeadm.yaml 0600 root:root
    kubelet-version | kubectl get node w-1
    kubelet-settings | restarts kubelet.service | /var/lib/kubelet/config.yaml same mode same owner
    ledger-closed | rm -rf /var/lib/kubewright/snapshots
    rm -rf /var/lib/kubewright/etcd-snapshots
    rm -rf /var/lib/kubewright/backup /var/lib/kubewright/blobs /var/lib/kubewright/upgrade /run/kubewright/inputs /run/kubewright/kubectl-cache
    rm -rf /var/lib/kubewright/way-back
    rm -f /var/lib/kubewright/init-begun /var/lib/kubewright/join-begun /var/lib/kubewright/upgrade-unproven /var/lib/kubewright/renewal-begun /var/lib/kubewright/renewal-result /var/lib/kubewright/salt /var/lib/kubewright/ledger.jsonl
    leftovers-cleared | ip link delete cni0
    find /var/lib/etcd/lost+found -depth -type d -delete
    member-absent | etcdctl member remove ID
    mode | chmod 600 /var/lib/kubelet/config.yaml
    module | modprobe overlay
    network-cleared | ip link delete cni0
    ip link delete flannel.1
    iptables-restore --noflush   # without KUBE-FORWARD
    nft delete table ip nat   # if no rule is left in it
    node-absent | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache delete node cp-2 --ignore-not-found
    node-drained | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache drain w-1 --ignore-daemonsets --delete-emptydir-data --timeout=600s
    node-registered | systemctl restart kubelet.service | restarts kubelet.service, after the pods of the deleted Node object have ended
    control-plane-schedulable | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache annotate node cp-1 --overwrite kubewright.dev/schedulable=true
    kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache label node cp-1 --overwrite node.kubernetes.io/exclude-from-external-load-balancers-
    taints=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache get node cp-1 -o 'jsonpath={range .spec.taints[*]} {.key}:{.effect} {end}')
    case $taints in *" node-role.kubernetes.io/control-plane:NoSchedule "*) kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache taint node cp-1 --overwrite node-role.kubernetes.io/control-plane:NoSchedule- ;; esac
    kube-proxy-due | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache annotate nodes --all --overwrite kubewright.dev/kube-proxy-due=nftables
    kube-proxy-replaced | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system delete pods --selector k8s-app=kube-proxy --field-selector spec.nodeName=w-1 | restarts kube-proxy on w-1
    kube-proxy-rules | /usr/local/bin/kube-proxy --cleanup   # if old rules are left
    kube-proxy-switched | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache annotate node w-1 kubewright.dev/kube-proxy-due-
    webhooks-back | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache delete validatingadmissionpolicy kubewright-restore
    plugin-ready
    network-manager-reloaded | nmcli general reload conf
    pki-linked | ln -sfnT pki /etc/kubernetes/ssl
    dns-cache-answers
    dns-cache-unused
    daemon-pods-ready | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache get pods --all-namespaces --field-selector spec.nodeName=w-1
    component-running
    pods-kept
    attempt-noted
    attempts-closed
    authors-recorded
    etcd-alarm-absent | etcdctl alarm disarm
    etcd-downgrade | etcdctl downgrade enable 3.6
    entry-recorded
    pod-tried
    login-checked
    upload-tried
    change-kept
    way-back-armed
    pod-starts
    pods-noted
    settings-back | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache label node w-1 --overwrite disk=ssd
    settings-kept | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system patch configmap kubewright-kept --type=merge -p '{"data":{"w-1":"{\\"labels\\":{\\"disk\\":\\"ssd\\"},\\"taints\\":[]}"}}'
    dns-address | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache delete -n kube-system service/kube-dns --ignore-not-found; kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache create -f kube-dns.yaml
    dns-settings | kube-system/Deployment/coredns: patch Deployment of all nodes
    departed-nodes | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system replace configmap kubewright-departed
    node-out-of-service | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache taint node w-1 --overwrite node.kubernetes.io/out-of-service=nodeshutdown:NoExecute
    node-reporting | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache get pods --all-namespaces --field-selector spec.nodeName=cp-2
    node-initialized
    user-command | ceph osd set noout
    commands-due | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache annotate node w-1 --overwrite kubewright.dev/commands-due=true
    node-returned | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache uncordon w-1
    node-settings | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache label node w-1 --overwrite disk=fast old-
    kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache taint node w-1 --overwrite dedicated=storage:NoSchedule
    uid=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache get node w-1 -o 'jsonpath={.metadata.uid}')
    printf %s '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"kubewright-node-w-1","namespace":"kube-system","labels":{"app.kubernetes.io/managed-by":"kubewright","kubewright.dev/record":"node-settings"},"ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"w-1","uid":"UID-OF-THE-NODE"}]},"data":{"labels":"disk","taints":"dedicated:NoSchedule"}}' | sed "s/UID-OF-THE-NODE/$uid/" | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache apply --server-side --force-conflicts --field-manager=kubewright -f -
    node-stopped | systemctl stop kubelet.service
    systemctl stop containerd.service
    crictl --runtime-endpoint unix:///run/containerd/containerd.sock rmp --force --all
    nodes-ready | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache wait --for=condition=Ready --timeout=180s node cp-1 w-1
    objects | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache apply --server-side --force-conflicts --field-manager=kubewright -f - | flannel.yaml 0600 root:root
    packages | apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=300 --no-upgrade haproxy socat
    peer-certificate | openssl x509 -req -CA /etc/kubernetes/pki/etcd/ca.crt -CAkey /etc/kubernetes/pki/etcd/ca.key -out /etc/kubernetes/pki/etcd/peer.crt
    peer-certificate | openssl x509 -req -CA /etc/kubernetes/pki/etcd/ca.crt -CAkey /etc/kubernetes/pki/etcd/ca.key -out /etc/kubernetes/pki/etcd/peer.crt
    place-secret | /etc/kubernetes/pki/ca.key 0600 root:root
    program | ln -sfn /usr/local/lib/kubewright/store/d1/kubelet /usr/local/bin/kubelet
    program | env https_proxy=http://proxy:3128 curl -fsSL --retry 3 --connect-timeout 20 --speed-limit 1 --speed-time 60 -O https://github.com/plugins.tgz; ln -sfn /usr/local/lib/kubewright/store/d1/bridge /opt/cni/bin/bridge
    read-files | cat /etc/kubernetes/pki/ca.crt
    rolled-out | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system get deployment/coredns
    serving-names | kubeadm init phase certs apiserver --config kubeadm.yaml | the machine keeps the old certificate and key | kubeadm.yaml 0600 root:root
    shared-entry | kube-system/kubelet-config: kubelet ConfigMap of all nodes
    static-pod | restarts kube-apiserver by killing it, because it would take an address of others out of the service kubernetes | /etc/kubernetes/manifests/kube-apiserver.yaml 600 root:root
    secrets-encrypted | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache patch --type=merge '--patch={}' --output=name --filename=-
    firewall-rules | ufw prepend allow proto tcp from 10.0.0.11 to any port 2379 comment kubewright
    ufw route prepend allow from 10.244.0.0/16 comment kubewright
    ufw delete allow proto tcp from 10.0.0.13 to any port 2379
    firewall-rules | firewall-cmd --reload   # only if it has not loaded the policies yet
    firewall-cmd --policy kubewright-input '--add-rich-rule=rule family="ipv4" source address="10.0.0.11" port port="2379" protocol="tcp" accept'
    firewall-cmd --policy kubewright-pods '--add-rich-rule=rule family="ipv4" destination address="10.244.0.0/16" accept'
    selinux | semodule -i /etc/kubewright/kubewright.cil
    restorecon -iR /usr/local/lib/kubewright
    selinux | setenforce 0
    cluster-info-access | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-public delete rolebinding kubeadm:bootstrap-signer-clusterinfo --ignore-not-found
    etcd-folder | ln -sT /data/etcd /var/lib/etcd
    kube-vip-absent | rm -f /etc/kubernetes/manifests/kube-vip.yml
    kube-vip-running
    data-folder
    runtime-restarted | systemctl restart containerd.service | restarts containerd.service
    file-recorded
    file-restored
    trust-store
    units-restarted | restarts chrony.service
    sysctl-restored
    swap-off | swapoff -a
    sysctl | sysctl -w net.ipv4.ip_forward=1
    token-create | kubeadm token create --ttl 30m --description kubewright
    token-generate
    tokens-revoked | kubectl -n kube-system delete secret bootstrap-token-ID
    unit | systemctl restart containerd.service | restarts containerd.service
    unit | systemctl reload-or-restart kubewright-api-proxy.service | restarts kubewright-api-proxy.service
    unit | systemctl enable kubelet.service
    unit-absent | systemctl disable --now a.service
    rm -f /etc/systemd/system/a.service
    objects-absent | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-flannel delete --ignore-not-found clusterrole/flannel daemonset/kube-flannel-ds
    workload-restarted | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kube-system patch daemonset/kube-proxy --type=strategic -p '{"metadata":{"annotations":{"kubewright.dev/restarted-for":"d1","kubewright.dev/restart-due":null}},"spec":{"template":{"metadata":{"annotations":{"kubewright.dev/restarted-for":"d1"}}}}}' | restarts the pods of kube-system/DaemonSet/kube-proxy, one after another
    "
  `);
});
