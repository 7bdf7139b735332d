import { DEFAULT_VALUES } from './default-values.ts';

/**
 * The first words of the variables in the defaults and samples of Kubespray 2.25 to 2.32, and of some that only its
 * tasks read. A name with such a word may still be somebody else's. The report then lists one variable too many.
 */
const FIRST_WORDS = new Set(
  `access additional agent alb allow ansible apiserver argocd artifacts audit authorization auto aws azure bastion bin
  bootstrap calico calicoctl centos cephfs cert certificates cilium ciliumcli cinder cloud cluster cni conntrack
  container containerd control controller coredns coreos credentials cri crictl crio crun csi custom dashboard debian
  default delete deploy disable discovery dl dns dnsautoscaler docker download drain enable epel etc etcd event eviction
  expand external fedora files first flannel flush force gateway gcp gcr get github global growpart gvisor haproxy helm
  host http https ignore image ingress ip ip6 ipv4 ipv6 is k8s kata krew kube kubeadm kubeconfig kubectl kubelet
  kubernetes leave loadbalancer local macvlan manual metallb metrics minimal multus nameservers nat ndots nerdctl
  netcheck netchecker nginx no node nodelocaldns nri ntp nvidia oci old openeuler openstack override peer peers
  persistent ping pkg pod podman podsecuritypolicy policy populate preinstall prometheus proxy quay rbac rbd redhat
  registry remove reset resolvconf resolveconf restrict retry rh rhel runc scheduler searchdomains secrets skip skopeo
  skydns snapshot ssh ssl storage supplementary supported sysctl system systemd tls typha ubuntu unsafe upcloud upgrade
  upstream use volume vsphere weave youki yq yum`.split(/\s+/),
);

export const mayBeKubesprays = (name: string): boolean =>
  DEFAULT_VALUES.has(name) || FIRST_WORDS.has(name.replace(/_.*/s, ''));
