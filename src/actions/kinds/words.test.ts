import { expect, it } from 'vitest';
import { actionExamples as examples } from '../testing/action-examples.ts';
import { adoptionExamples } from '../../operations/adopt/testing/adoption-examples.ts';
import { caRotationExamples } from '../../operations/keys/testing/ca-rotation-examples.ts';
import { saKeyExamples } from '../../operations/keys/testing/sa-key-examples.ts';
import { actionKinds, kindOf } from '../kinds.ts';

it('has an example of every kind', () =>
  expect(new Set(examples.map(({ kind }) => kind))).toEqual(
    new Set(
      actionKinds.filter(
        (kind) => ![...adoptionExamples, ...caRotationExamples, ...saKeyExamples].some((other) => other.kind === kind),
      ),
    ),
  ));

it('says each action in words', () => {
  expect(`\n${examples.map((action) => kindOf(action).words()).join('\n')}\n`).toMatchInlineSnapshot(`
    "
    record that shop is changing, and ensure the privileged namespace shop
    delete Deployment shop/web
    apply the objects of shop
    prepare the live objects of shop
    wait until the workloads of shop are rolled out
    bring the add-on shop to 1.0.0, digest 0123
    install or upgrade the release shop/shop
    uninstall the release shop/shop
    unpin 1 image that no add-on needs any more
    delete bootstrap tokens abcdef, ghijkl
    remove HTTP_PROXY, NO_PROXY from kube-system/DaemonSet/kube-proxy
    make the etcd member of cp-1 the only one, without cp-2, cp-3, and keep a copy of its data in /var/lib/kubewright/kept/etcd-3-42
    remove old revisions from etcd
    defragment the etcd database of cp-2
    replace the expired certificates of cp-2
    give the kubelet of w-1 a new client certificate, and restart it
    make a new key for the kubelet of w-1
    sign a client certificate for the kubelet of w-1
    wait until the kubelet of this boot reports w-1 as Ready
    keep new pods away from w-1
    reboot, if the system asks for it after the update
    record the boot IDs of w-1
    download 1 package
    install libc6 2.36-9 to 2.36-10
    create the binding for administrators, with a credential that lasts 5 minutes
    ask the disruption budgets whether the pods of w-1 may end
    recreate /etc/kubernetes/pki/ca.key, /etc/kubernetes/kubelet.conf, /var/lib/kubelet/config.yaml, /etc/kubernetes/pki/apiserver.key, and keep old content in /var/lib/kubewright/kept/damaged-TIME
    move the data of etcd on cp-2 aside, and add a new member
    start the components of cp-2, and wait until they work
    restore the Service kube-dns, and keep the old one in /var/lib/kubewright/kept/damaged-TIME on the control plane
    replace the pods of add-ons that could not work
    replace the pods of add-ons that could not work
    move the state of kubelet on w-1 aside
    move the state of containerd on w-1 aside
    remove /etc/kubernetes/super-admin.conf: a key past all RBAC
    upgrade CoreDNS and kube-proxy: registry.k8s.io/kube-proxy:v1.37.2
    wait until the API server of cp-2 is ready and 10.0.0.12 is an endpoint of the service kubernetes
    renew the certificates of cp-2
    write /etc/kubernetes/manifests/kube-scheduler.yaml; the kubelet starts kube-scheduler with it
    change ClusterConfiguration of ConfigMap kube-system/kubeadm-config; the old value is kept as kubeadm-config-before-0123456789
    mark cp-2 as a control plane
    hand over the leadership of etcd, and stop the API server, controller manager and scheduler of cp-2
    forget connections to the API server of cp-2
    wait until the service kubernetes no longer contains cp-2
    stop the control plane of cp-2, and move the data of its etcd member to /var/lib/kubewright/kept/etcd-3-41
    make the CAs and the shared keys of the cluster
    encrypt Secrets with key-4e5f6071, and also decrypt those of key-0a1b2c3d
    make key-4e5f6071
    wait until api.demo.kubewright.internal:7443 answers with a certificate of the cluster for this name
    stop everything on cp-1, and keep its data of etcd and its keys in /var/lib/kubewright/kept/before-restore-2026-01-31T120000Z. 1 pod that the backup does not know ends: shop/cart-1
    save etcd in /var/lib/kubewright/snapshots/before-1.37.2-etcd-3.6.8.db on cp-3, and check the snapshot
    hand over the leadership of etcd, if cp-2 has it
    check that no machine has 10.0.0.100
    leave the virtual address to other control planes than cp-2
    move the virtual address to another control plane, if cp-2 holds it
    wait until an API server answers at 10.0.0.100
    restore the snapshot of etcd on cp-1, without the nodes and pods of before
    write /etc/hosts
    write /etc/kubewright/ca.crt
    remove files and settings of kubewright (9); restore /etc/hosts, /usr/local/bin/kubectl
    pull 1 image (images-node)
    import 2 images (images-node)
    create CoreDNS again
    create the data of a new etcd cluster on cp-1
    run kubeadm's checks on cp-1, and record that it can start
    create the cluster on cp-1 with kubeadm init
    create the cluster on cp-1 with kubeadm init
    create the cluster on cp-1 with kubeadm init
    join cp-2 as a control plane with kubeadm join
    join w-1 as a worker with kubeadm join
    write /etc/kubernetes/manifests/kube-scheduler.yaml again; the kubelet starts kube-scheduler with it
    remove what kubeadm has left on cp-2
    upgrade the control plane of cp-1 to v1.37.2 with kubeadm
    wait until the control plane of cp-1 works with v1.37.2
    point /etc/kubernetes/admin.conf to https://api.demo.kubewright.internal:7443
    list 2 nodes as kubewright's own, with the addresses of their kubelets
    wait for the serving certificate of w-1's kubelet
    point /etc/kubernetes/kubelet.conf to https://10.0.0.12:6443, and restart kubelet.service
    check the certificates that cp-2 shows on port 6443
    write the configuration for the new kubelet of w-1 with kubeadm
    wait until the kubelet of w-1 runs v1.37.2 and the node is Ready
    change the settings of w-1's kubelet
    close the ledger; what stays here: masked: haproxy.service (its package stays)
    remove leftovers of an earlier installation: interfaces cni0; empty directories /var/lib/etcd/lost+found
    remove the etcd member of cp-2
    set the mode of /var/lib/kubelet/config.yaml to 600
    load kernel module overlay
    remove the network of the cluster: 2 interfaces, 1 chain of the packet filter
    delete the Node object of cp-2
    move the pods of w-1 to other nodes
    restart the kubelet of w-1, which then registers the node again
    let cp-1 run applications
    mark all nodes for the kube-proxy mode nftables
    replace the pod of kube-proxy on w-1
    wait for the rules of kube-proxy in the mode nftables, and remove those of other modes
    record that w-1 has the new mode of kube-proxy
    wait until the webhooks of the backup answer, then let their pods start, if necessary without pods.example.com
    wait until the pods of calico-system/DaemonSet/calico-node are new and ready
    reload NetworkManager
    link /etc/kubernetes/ssl, which the network plugin mounts
    wait until the DNS cache resolves kubernetes.default.svc.cluster.local
    check that no pod uses the DNS cache
    wait until the pods of the network run on w-1
    wait until kube-scheduler runs with the flags of its manifest, because its process has others
    check that the kubelet of w-1 has kept its pods
    note that w-1 gets the change
    delete the annotation kubewright.dev/attempt-kubelet from the nodes
    write your user name, your workstation's name and the time to ConfigMap kube-system/kubewright
    disarm the alarm NOSPACE of etcd, so that it accepts changes again
    convert the data of all etcd members for etcd 3.6
    set highest-version to 1.37.2 in ConfigMap kube-system/kubewright
    start a pod on w-1 before the change
    check that a new SSH login works
    try the access key with an upload to https://s3.example.com/b/t
    keep the change
    prepare w-1 to undo the change by itself
    check that w-1 still starts a pod
    note the running pods of w-1
    give w-1 back: label disk=ssd
    keep for w-1: label disk=ssd
    create the service kube-dns again, with the address 10.96.0.3
    change CoreDNS: replicas from 2 to 3
    record machines that stay as they are: w-1
    let the pods and volumes of w-1, which is down, start elsewhere
    wait until cp-2 and its pods are Ready again
    wait until the cloud controller has initialised w-1
    run ceph osd set noout
    note that the commands after the return of w-1 are due
    let w-1, which an earlier run drained, accept pods again
    remove 1 label from w-1, set 1 label and 1 taint on w-1
    stop kubelet.service, containerd.service, every container of Kubernetes, container moby/a1 of other software
    wait until cp-1, w-1 are Ready
    apply flannel
    install packages haproxy socat
    issue the etcd peer certificate of cp-1 with 10.0.0.81 too, until all control planes have their new addresses
    remove temporary addresses from the etcd peer certificate of cp-1
    place /etc/kubernetes/pki/ca.key (ca.key of the cluster)
    install /usr/local/bin/kubelet 1.36.3
    install /opt/cni/bin/bridge 1.9.1
    read the certificate authority
    wait until kube-system/Deployment/coredns is rolled out
    issue /etc/kubernetes/pki/apiserver.crt again with api.demo.kubewright.internal; the API server loads it by itself
    change kubelet of ConfigMap kube-system/kubelet-config; the old value is kept as kubelet-config-before-0123456789
    write /etc/kubernetes/manifests/kube-apiserver.yaml; the kubelet starts kube-apiserver with it
    encrypt all other Secrets with key-4e5f6071
    add 2 rules and remove 1 rule in ufw
    add 2 rules in firewalld
    install the SELinux module kubewright, and label the programs
    set SELinux to permissive mode
    let nobody read cluster-info without a login
    make /var/lib/etcd a link to /data/etcd
    remove /etc/kubernetes/manifests/kube-vip.yml, and wait until kube-vip has ended
    wait until kube-vip runs
    record the data folder /data/containerd in the ledger
    restart containerd.service, and wait until it serves
    keep a copy of /etc/motd, if it exists
    remove /etc/motd, or give it its earlier content back
    update the trust store
    restart chrony.service
    give vm.max_map_count its earlier value back
    turn swap off
    set net.ipv4.ip_forward = 1
    make a bootstrap token for 30 minutes
    make a bootstrap token
    revoke the bootstrap tokens of kubewright
    restart containerd.service
    reload-or-restart kubewright-api-proxy.service
    enable kubelet.service
    remove a.service
    delete flannel
    restart the pods of kube-system/DaemonSet/kube-proxy
    "
  `);
});
