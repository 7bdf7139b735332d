import { flannelRestart } from '../../../model/network-agent.ts';
import { objectRefs } from '../../object-refs.ts';
import type { NetworkPlugin } from '../../part.ts';
import { FLANNEL_WORKLOAD, flannelObjects } from './flannel-objects.ts';
import { OVERLAY_PORT } from './flannel-start.ts';

export const flannel: NetworkPlugin = {
  name: 'flannel',
  owner: 'kubewright',
  title: 'flannel',
  artifacts: { nodeImages: ['flannel-cni-plugin', 'flannel'] },
  ports: [{ port: OVERLAY_PORT, protocol: 'udp', owner: 'vxlan of flannel', on: 'all', from: 'all' }],
  objects: objectRefs('kube-flannel', [
    ['Namespace', 'kube-flannel'],
    ['ServiceAccount', 'flannel'],
    ['ClusterRole', 'flannel'],
    ['ClusterRoleBinding', 'flannel'],
    ['ConfigMap', 'kube-flannel-cfg'],
    ['DaemonSet', 'kube-flannel-ds'],
  ]),
  workloads: [{ name: FLANNEL_WORKLOAD, check: 'runs', isOfNetwork: true }],
  leftovers: {
    directories: ['/etc/cni', '/run/flannel', '/var/lib/cni'],
    links: ['cni0', 'flannel.1'],
    chains: ['FLANNEL-FWD', 'FLANNEL-POSTRTG'],
  },
  documents: ({ wide, release, defaults }) => flannelObjects(wide, release, defaults),
  cniConfig: '10-flannel.conflist',
  kernelFeatures: { vxlan: 'the network between nodes' },
  lacksPolicies: true,
  repair: flannelRestart,
};
