import type { NodePort } from '../../model/node-ports.ts';
import type { NetworkPlugin, Part } from '../part.ts';

/** An entry of `spec.addons` installs these, so they have no objects of their own here. */
const OF_ENTRY = { owner: 'kubewright', isEntry: true, documents: () => [], lacksPolicies: false } as const;

export const betweenNodes = (port: number, protocol: NodePort['protocol'], owner: string): NodePort => ({
  port,
  protocol,
  owner,
  on: 'all',
  from: 'all',
});
const local = (port: number, owner: string): NodePort => ({ port, protocol: 'tcp', owner, on: 'all', from: 'itself' });
const restart = (namespace: string, app: string) => (node: string) =>
  `read kubectl -n ${namespace} logs -l k8s-app=${app}, for the pod on ${node}`;

/** `plugin: addon`. kubewright knows nothing about it, except that it makes nodes Ready. */
export const addonPlugin: NetworkPlugin = {
  ...OF_ENTRY,
  name: 'addon',
  title: 'the network plugin',
  repair: (node) => `read the log of the network plugin's pod on ${node}`,
};

/** With the defaults of its chart (Cilium's docs, "System Requirements"). */
export const cilium: NetworkPlugin = {
  ...OF_ENTRY,
  name: 'cilium',
  title: 'Cilium',
  ports: [
    betweenNodes(8472, 'udp', 'vxlan of Cilium'),
    betweenNodes(4240, 'tcp', "Cilium's checks between nodes"),
    betweenNodes(4244, 'tcp', 'Hubble'),
    local(9878, "the health of Cilium's Envoy"),
    local(9879, "the health of Cilium's agent"),
    local(9964, "the figures of Cilium's Envoy"),
  ],
  kernelFeatures: {
    vxlan: 'the network between nodes',
    cls_bpf: "Cilium's programs",
    sch_ingress: "Cilium's programs",
    xt_socket: "Cilium's proxy",
    xt_TPROXY: "Cilium's proxy",
    xt_CT: "Cilium's proxy",
    xt_mark: "Cilium's proxy",
  },
  workloads: [{ name: 'kube-system/DaemonSet/cilium', check: 'runs', isOfNetwork: true }],
  leftovers: {
    links: ['cilium_host', 'cilium_net', 'cilium_vxlan', 'lxc_health'],
    chains: ['CILIUM_FORWARD', 'CILIUM_INPUT'],
  },
  cniConfig: '05-cilium.conflist',
  repair: restart('kube-system', 'cilium'),
};

/** With vxlan, and without BGP (Calico's docs, "System requirements"). Its operator creates the DaemonSet. */
export const calico: NetworkPlugin = {
  ...OF_ENTRY,
  name: 'calico',
  title: 'Calico',
  ports: [
    betweenNodes(4789, 'udp', 'vxlan of Calico'),
    betweenNodes(5473, 'tcp', "Calico's Typha"),
    local(9098, "the health of Calico's Typha"),
    local(9099, "the health of Calico's Felix"),
  ],
  kernelFeatures: {
    vxlan: 'the network between nodes',
    ip_set: "Calico's rules",
    xt_set: "Calico's rules",
    xt_mark: "Calico's rules",
    ipt_rpfilter: "Calico's rules",
  },
  workloads: [{ name: 'calico-system/DaemonSet/calico-node', check: 'runs', isOfNetwork: true }],
  leftovers: { links: ['vxlan.calico'], chains: ['cali-FORWARD', 'cali-INPUT'] },
  cniConfig: '10-calico.conflist',
  repair: restart('calico-system', 'calico-node'),
};

/** The speakers of the preset `loadBalancer` find each other on this port. */
export const metalLb: Part = {
  name: 'metallb',
  owner: 'kubewright',
  ports: [betweenNodes(7946, 'tcp', 'MetalLB'), betweenNodes(7946, 'udp', 'MetalLB')],
};
