import { IPVS_DEPRECATED } from '../model/kube-proxy-mode.ts';
import { error, form, notice, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for control planes, their endpoint and their files. */
export const controlPlaneProblemCodes = {
  'no-control-plane': error(
    'no node has the role control-plane',
    'every cluster needs a control plane',
    'give at least one node role: control-plane',
  ),
  'control-planes-even': warning(
    'the number of control planes is even',
    'the last one does not help if a machine fails, and is one more that can fail',
    'add one or remove one',
  ),
  'control-planes-many': warning(
    'there are more than 7 control planes',
    'etcd waits for a majority at each write: more members make it slower (etcd documentation, FAQ)',
    '3 or 5',
  ),
  'no-schedulable-node': notice(
    'the cluster has no workers, and its control planes take no applications',
    'pods stay Pending unless they tolerate the taint of control planes',
    'add a worker, or set spec.controlPlane.schedulable: true',
  ),

  'san-invalid': form(
    'is neither a DNS name nor an IP address',
    'a certificate contains only names and addresses, without scheme, port or path',
    'a DNS name or an address, like k8s.example.com',
  ),
  'san-of-node': error(
    'the name or address of a worker is in the certificates of the API servers',
    'no API server runs there, and the certificates would keep the value after the worker has left',
    'remove it. For a load balancer on that machine, write a DNS name',
  ),
  'san-of-control-plane': notice(
    'the name or address of a control plane is among the names for all certificates',
    'kubeadm already puts it into the certificate of that control plane. kubewright keeps it out of the others',
    'nothing, or remove it',
  ),

  'kube-proxy-needed': error(
    'a cluster with flannel has no kube-proxy',
    'flannel does not implement services, so no pod would reach DNS or the API',
    'choose another mode, or a CNI plugin that replaces kube-proxy',
  ),
  'calico-endpoint-local': warning(
    'Calico without kube-proxy has no address of the API that pods can reach',
    "its operator gives all its pods the address of the node's own proxy. calico-kube-controllers cannot reach that, so it frees no leaked pod addresses",
    'keep kube-proxy, or write the host and port of a load balancer for the API under spec.addons.charts.calico.values.kubernetesServiceEndpoint',
  ),
  'ipvs-deprecated': notice(IPVS_DEPRECATED.title, IPVS_DEPRECATED.why, IPVS_DEPRECATED.fix),
  'kube-proxy-config-unused': warning(
    'settings of kube-proxy have no effect',
    'they belong to another mode than spec.kubeProxy.mode',
    'remove them, move them to the group of this mode, or change the mode',
  ),

  'virtual-address-invalid': form(
    'is not an IPv4 address',
    'a control plane adds exactly this address to its network interface',
    'four decimal numbers, like 10.0.0.100',
  ),
  'kube-vip-invalid': form(
    'is not the name of an image or of a variable',
    'the kubelet would ignore the manifest of kube-vip',
    'an image like ghcr.io/kube-vip/kube-vip:v1.0.3, and variables like vip_arp',
  ),
  'virtual-address-unusable': error(
    'clients cannot connect to the virtual IP',
    'they must reach a control plane at it',
    'a free address in the network of the control planes',
  ),
  'virtual-address-unserved': error(
    'an API server does not listen on the virtual IP',
    'clients would be rejected while its control plane holds the address',
    'remove bind-address or listenOn',
  ),
  'kube-vip-unserved': warning(
    'the API servers do not listen on the address of kube-vip',
    'clients would be rejected there',
    'remove listenOn, unless a proxy of yours serves that address',
  ),
  'external-invalid': form(
    'is not a host with an optional port',
    'certificates and kubeconfigs contain it',
    'a name in lower case or an address, without https:// or a final dot, like k8s.example.com:443 or "[fd00::5]:443"',
  ),
  'endpoint-of-node': error(
    'the address for people belongs to one node',
    'it must still work when that node fails',
    'a name or an address that no node has',
  ),

  'file-path-invalid': form(
    'is not a path or { content: TEXT }',
    'kubewright expands only ~/ in a path',
    'a path, which may be relative to the cluster file, or { content: TEXT }',
  ),
  'file-missing': error(
    'a file for the control planes cannot be read',
    'every control plane gets it, and the files that it refers to',
    'put the file there. If another file refers to it with an absolute path, it belongs next to that file',
  ),
  'ca-unfit': error(
    "the certificate cannot be the cluster's CA",
    'nodes and clients would reject the certificates of the cluster, or accept logins of the whole company',
    'an intermediate CA for only this cluster, followed by its issuers up to the root',
  ),
  'file-content-invalid': error(
    'a file for the control planes has the wrong content',
    'the component would not start with it',
    'correct the file',
  ),
  'file-conflict': error(
    'a file for the control planes does not fit another setting',
    'only one of the two could apply',
    'remove one of the two',
  ),
  'file-denies-anonymous': error(
    'the authentication configuration denies anonymous requests that the cluster needs',
    'kubelets and API proxies check the health of API servers anonymously, and joining nodes read cluster-info anonymously',
    'add the missing paths to anonymous.conditions',
  ),
  'file-lacks-authorizer': error(
    'the authorization configuration lacks Node or RBAC',
    'kubelets and all other components get their rights from these two',
    'add them to authorizers',
  ),
  'file-lacks-default-scheduler': error(
    'the configuration of the scheduler lacks the default profile',
    'pods that name no scheduler would never start, such as those of CoreDNS',
    'add "- schedulerName: default-scheduler" to profiles',
  ),
  'file-rejects-system-pods': error(
    'the admission configuration rejects pods of the cluster itself',
    'kube-proxy and other pods in kube-system need access to their node',
    'add kube-system to exemptions.namespaces',
  ),
} as const;
