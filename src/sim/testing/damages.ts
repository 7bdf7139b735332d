import type { NodeFact } from '../../facts/cluster-facts.ts';
import {
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONFIG,
  manifestPath,
  type StaticPod,
} from '../../facts/kubernetes-paths.ts';
import type { SimFault } from '../repair-effects.ts';
import type { SimCluster } from '../sim-cluster.ts';
import type { SimMachine } from '../sim-machine.ts';
import type { DamagedCluster } from './damaged-cluster.ts';
import { asidePath } from './sim-inspection.ts';

const [KUBELET, CONTAINERD] = ['kubelet.service', 'containerd.service'];
const CONFIG = '/etc/containerd/config.toml';
const BINDING = 'clusterrolebinding/kubeadm:kubelet-bootstrap';

/** Damages a node or an object. For the work of a person, returns whether that is still as it was left. */
export type Damage = (machine: SimMachine, ill: DamagedCluster) => (() => boolean) | void;

export function clusterIn({ world: { cluster } }: DamagedCluster): SimCluster {
  if (cluster === undefined) throw new Error('there is no cluster');
  return cluster;
}

export const editNode =
  (change: Partial<NodeFact>) =>
  ({ name }: SimMachine, ill: DamagedCluster): void => {
    const node = clusterIn(ill).nodes[name];
    if (node === undefined) throw new Error(`there is no Node ${name}`);
    clusterIn(ill).put({ ...node, ...change });
  };

const lost =
  (path: string): Damage =>
  (machine) =>
    machine.remove(path);
const fails =
  (fault: SimFault): Damage =>
  ({ name }, ill) =>
    ill.fail(name, fault);
const folderMoved =
  (unit: string): Damage =>
  (machine) => {
    machine.stop(unit);
    machine.write(asidePath(unit), 'data');
    return () => !machine.isRunning(unit);
  };

/** These need no control plane. */
export const DAMAGES_OF_NODES = {
  'stopped kubelet': (machine) => machine.stop(KUBELET),
  'lost containerd': lost('/usr/local/bin/containerd'),
  'lost shim': lost('/usr/local/bin/containerd-shim-runc-v2'),
  'lost kubelet settings': lost(KUBELET_CONFIG),
  'hung containerd': fails({ of: CONTAINERD, state: 'hung', curedBy: 'restart' }),
  'broken containerd': fails({ of: CONTAINERD, state: 'ending', curedBy: 'rebuild' }),
  'moved folder of containerd': folderMoved(CONTAINERD),
  'moved folder of the kubelet': folderMoved(KUBELET),
  'edited containerd': (machine) => {
    machine.stop(CONTAINERD);
    machine.write(CONFIG, `${machine.text(CONFIG)}# mine\n`);
    return () => machine.text(CONFIG).includes('# mine');
  },
  'typo in the kubelet settings': (machine) => {
    machine.write(KUBELET_CONFIG, `${machine.text(KUBELET_CONFIG)}\nmine: [\n`);
    return () => machine.text(KUBELET_CONFIG).includes('mine');
  },
  quarantine: (machine) => {
    machine.stop(KUBELET);
    machine.enable(KUBELET, false);
    machine.remove(KUBELET_CLIENT_CERTIFICATE);
    return () => !machine.has(KUBELET_CLIENT_CERTIFICATE) && !machine.isRunning(KUBELET);
  },
  maintenance: (machine, ill) => {
    editNode({ isCordoned: true })(machine, ill);
    machine.stop(KUBELET);
    // The repair of an outage cannot see the cordon of a control plane.
    return () => machine.name.startsWith('cp-') || !machine.isRunning(KUBELET);
  },
  'parked kube-proxy': (_machine, ill) => (ill.parkKubeProxy(), () => ill.isKubeProxyParked),
  'closed joins': (_machine, { objects }) => (objects.delete(BINDING), () => !objects.has(BINDING)),
} satisfies Record<string, Damage>;

const manifestMoved =
  (pod: StaticPod): Damage =>
  (machine) => {
    machine.write(asidePath(pod), machine.text(manifestPath(pod)));
    machine.remove(manifestPath(pod));
    return () => !machine.has(manifestPath(pod));
  };

export const DAMAGES = {
  ...DAMAGES_OF_NODES,
  'moved etcd': manifestMoved('etcd'),
  'moved kube-apiserver': manifestMoved('kube-apiserver'),
  'moved kube-controller-manager': manifestMoved('kube-controller-manager'),
  'moved kube-scheduler': manifestMoved('kube-scheduler'),
  'lost API server': lost(manifestPath('kube-apiserver')),
  'moved etcd data': (machine) => {
    machine.stop(KUBELET);
    machine.etcdMemberId = undefined;
    return () => !machine.isRunning(KUBELET);
  },
  'edited etcd': (machine, ill) => {
    ill.fail(machine.name, { of: 'etcd', state: 'ending', curedBy: 'manifest' });
    machine.write(manifestPath('etcd'), `${machine.text(manifestPath('etcd'))}\n# mine\n`);
    return () => machine.text(manifestPath('etcd')).includes('# mine');
  },
} satisfies Record<string, Damage>;
