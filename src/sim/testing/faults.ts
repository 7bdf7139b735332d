import { ELECTED } from '../../facts/damage/ties.ts';
import { KUBELET_CLIENT_CERTIFICATE, manifestPath, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { EtcdAlarm } from '../../model/etcd.ts';
import { UNIT_PATH } from '../../planners/files/runtime.ts';
import type { SimMember } from '../sim-cluster.ts';
import type { SimMachine } from '../sim-machine.ts';
import type { DamagedCluster } from './damaged-cluster.ts';
import { clusterIn, DAMAGES, editNode, type Damage } from './damages.ts';
import type { Sections } from './sim-inspection.ts';

type Act = (machine: SimMachine, ill: DamagedCluster) => void;

/** Something that breaks, with the way out that kubewright must show. */
export interface Fault {
  /** A fault of the cluster ignores its machine. */
  readonly of: 'worker' | 'control-plane' | 'cluster';
  readonly inflict: Damage;
  /** The mildest cure. `NODE` stands for the machine. */
  readonly commands: readonly string[];
  /** Two of these leave etcd without a quorum for good. */
  readonly losesData?: true;
  /** The advice at which it ends if two machines have it. */
  readonly ifShared?: RegExp;
  /** A restore sets the node up like a new machine, and repairs nothing. So it stops there, and a person must act. */
  readonly stopsRestore?: true;
  /** The machine will not come back. Only a person knows that, and takes the command that the advice has for it. */
  readonly isLost?: true;
  /** The step that only a person can take. */
  readonly byHand?: {
    readonly advice: RegExp;
    readonly act: (machine: SimMachine, ill: DamagedCluster, advice: string) => void;
  };
}

const KUBELET = NODE_SERVICES.kubelet;
const [APPLY, REPAIR, REBUILD] = ['apply', 'apply --allow repair=NODE', 'apply --allow rebuild=NODE'];
/** A fault that several nodes have rarely lies in the state of each, so no rebuild is advised. */
const SHARED = /look for what they share/;
const GIB = 1024 ** 3;

const without = <T>(all: Readonly<Record<string, T>>, name: string): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(all).filter(([key]) => key !== name));

function alsoAnswer(ill: DamagedCluster, change: (node: string, sections: Sections) => Sections): void {
  const { answers } = ill;
  ill.answers = (node, sections) => change(node, answers(node, sections));
}

/** etcd ends with this error until the machine has a new member. */
function crashEtcd(machine: SimMachine, ill: DamagedCluster, error: string): void {
  // Its data may lie elsewhere for now.
  const damaged = machine.etcdMemberId ?? clusterIn(ill).members.find(({ name }) => name === machine.name)?.id;
  const crashes = machine.crashes.bind(machine);
  machine.crashes = (program) => (program === 'etcd' && machine.etcdMemberId === damaged) || crashes(program);
  alsoAnswer(ill, (name, sections) =>
    name === machine.name && sections['node'] !== undefined
      ? { ...sections, node: sections['node'].replace('SIGSEGV', error) }
      : sections,
  );
}

const damageDatabase: Act = (machine, ill) => crashEtcd(machine, ill, 'panic: invalid page in the database');

function removeMember(machine: SimMachine, ill: DamagedCluster): void {
  const cluster = clusterIn(ill);
  crashEtcd(machine, ill, 'the member has been permanently removed from the cluster');
  cluster.members = cluster.members.filter(({ name }) => name !== machine.name);
}

function raise(alarm: EtcdAlarm, member: SimMember | undefined, ill: DamagedCluster): void {
  if (member !== undefined) clusterIn(ill).change(member, { alarms: [...(member.alarms ?? []), alarm] });
}

/** etcd rejects a removal that leaves no quorum. */
function removeNamedMember(_machine: SimMachine, ill: DamagedCluster, advice: string): void {
  const id = /etcdctl member remove (\w+)/.exec(advice)?.[1];
  const member = clusterIn(ill).members.find((each) => each.id === id);
  if (member !== undefined && ill.world.hasQuorum(member)) removeMember(ill.world.machine(member.name), ill);
}

const WEBHOOK = 'validatingwebhookconfiguration/guard';
const NO_ANSWER = 'Internal error occurred: failed calling webhook "guard.example.com": no endpoints available';

/** Only dry runs meet it. Steps in the simulation do not pass admission. */
function rejectWrites({ world }: DamagedCluster, isDown: () => boolean): void {
  const { admission } = world;
  world.admission = (request) => (isDown() ? NO_ANSWER : admission(request));
}

/** It fails closed for every write, so the controllers cannot renew their leases. */
const orphanWebhook: Act = (_machine, ill) => {
  ill.objects.set(WEBHOOK, { kind: 'ValidatingWebhookConfiguration', metadata: { name: 'guard' } });
  rejectWrites(ill, () => ill.objects.has(WEBHOOK));
  const ofCluster = { leases: ELECTED.map((name) => `${name}|2020-01-01T00:00:00Z`).join('\n'), 'leases.exit': '0\n' };
  const ofNode = {
    ...Object.fromEntries(ELECTED.map((name) => [`lease.${name}`, `stale|Failed to update lock: ${NO_ANSWER}`])),
    validatingwebhookconfiguration: 'guard|guard.example.com',
  };
  alsoAnswer(ill, (name, sections) => {
    if (!ill.objects.has(WEBHOOK) || !ill.world.isServing(ill.world.machine(name))) return sections;
    return { ...sections, ...('slices' in sections && ofCluster), ...('node' in sections && ofNode) };
  });
};

/** etcd ends at once, because the others know that its member has started before. */
const loseData: Act = (machine) => {
  const observed = machine.observed.bind(machine);
  machine.etcdMemberId = undefined;
  machine.observed = (nowMs) => {
    const facts = observed(nowMs);
    return { ...facts, processes: facts.processes.filter(({ name }) => name !== 'etcd' || facts.hasEtcdData) };
  };
};

const expire =
  (path: string): Act =>
  (machine) => {
    const certificate = machine.facts.certificates[path];
    if (certificate === undefined) throw new Error(`there is no ${path}`);
    machine.certify(path, { ...certificate, notAfter: '2020-01-01T00:00:00Z' });
  };

const COREFILE = ['kube-system/coredns', 'Corefile'] as const;

const breakCorefile: Act = (_machine, ill) => {
  ill.setEntry(...COREFILE, `corp.example:53 {\n  hots\n}\n${ill.entry(...COREFILE)}`);
  const pod = `False|coredns-b-b|w-1|CrashLoopBackOff|Error
/etc/coredns/Corefile:2 - Error during parsing: Unknown directive 'hots'`;
  alsoAnswer(ill, (_node, sections) => {
    if (!ill.entry(...COREFILE).includes('hots')) return sections;
    const workloads = sections['workloads']?.replace(/("name":"coredns".*?"readyReplicas":)\d+/, '$10') ?? '';
    return { ...sections, workloads, 'workload.0': pod };
  });
};

const deleteWorkload =
  (name: string): Act =>
  (_machine, ill) => {
    clusterIn(ill).workloads = without(clusterIn(ill).workloads, name);
  };

const deleteNode: Act = ({ name }, ill) => {
  clusterIn(ill).nodes = without(clusterIn(ill).nodes, name);
};

const READ_ONLY = '/root/read-only';

const mountReadOnly: Act = (machine, ill) => {
  const surroundings = 'prepared|yes\nnameserver|10.0.0.254\nflannel|subnet\nreadonly|/var/lib/kubelet\nmember|yes\n';
  machine.write(READ_ONLY, '');
  alsoAnswer(ill, (name, sections) =>
    name === machine.name && machine.has(READ_ONLY) ? { ...sections, surroundings } : sections,
  );
};

const SWITCHED_OFF = {
  inflict: (machine) => machine.cut(),
  commands: [],
  byHand: { advice: /\bstart (the machine|(cp|w)-\d).*network/, act: (machine) => machine.boot() },
} satisfies Omit<Fault, 'of'>;

const LOST = {
  inflict: (machine) => {
    machine.cut();
    machine.etcdMemberId = undefined;
  },
  commands: ['node remove --dead NODE'],
  isLost: true,
} satisfies Omit<Fault, 'of'>;

const REINSTALLED = {
  inflict: (machine) => machine.reinstall(),
  commands: ['apply --allow reinstalled=NODE'],
} satisfies Omit<Fault, 'of'>;

/** The compiler asks for a cure of each new damage. */
const CURES: Readonly<Record<keyof typeof DAMAGES, Omit<Fault, 'inflict'>>> = {
  'stopped kubelet': { of: 'control-plane', commands: [APPLY] },
  'lost containerd': { of: 'control-plane', commands: [APPLY] },
  'lost shim': { of: 'worker', commands: [APPLY] },
  'lost kubelet settings': { of: 'worker', commands: [APPLY] },
  'hung containerd': { of: 'worker', commands: [APPLY], stopsRestore: true },
  'broken containerd': { of: 'worker', commands: [APPLY, REBUILD], ifShared: SHARED, stopsRestore: true },
  'moved folder of containerd': { of: 'worker', commands: [REPAIR] },
  'moved folder of the kubelet': { of: 'worker', commands: [REPAIR] },
  'edited containerd': { of: 'worker', commands: [REPAIR] },
  'typo in the kubelet settings': { of: 'worker', commands: [REPAIR] },
  quarantine: { of: 'worker', commands: [REPAIR] },
  maintenance: { of: 'worker', commands: [REPAIR] },
  'parked kube-proxy': { of: 'cluster', commands: ['apply --allow repair=kube-proxy'] },
  'closed joins': { of: 'cluster', commands: ['apply --allow repair=kubeadm-kubelet-bootstrap'] },
  'moved etcd': { of: 'control-plane', commands: [REPAIR] },
  'moved kube-apiserver': { of: 'control-plane', commands: [REPAIR] },
  'moved kube-controller-manager': { of: 'control-plane', commands: [REPAIR] },
  'moved kube-scheduler': { of: 'control-plane', commands: [REPAIR] },
  'lost API server': { of: 'control-plane', commands: [APPLY] },
  'moved etcd data': {
    of: 'control-plane',
    commands: [],
    byHand: {
      advice: /^was the data moved/,
      act: (machine, ill) => {
        machine.etcdMemberId = clusterIn(ill).members.find(({ name }) => name === machine.name)?.id;
        machine.start(KUBELET);
      },
    },
  },
  'edited etcd': { of: 'control-plane', commands: [APPLY, REPAIR] },
};

export const FAULTS: Readonly<Record<string, Fault>> = {
  ...Object.fromEntries(
    Object.entries(DAMAGES).map(([name, inflict]) => [name, { inflict, ...CURES[name as keyof typeof DAMAGES] }]),
  ),
  'worker that is off': { of: 'worker', ...SWITCHED_OFF },
  'lost worker': { of: 'worker', ...LOST },
  'stopped worker with the only pod of a webhook': {
    of: 'worker',
    inflict: (machine, ill) => {
      machine.stop(KUBELET);
      rejectWrites(ill, () => !ill.world.isReady(machine.name));
    },
    commands: [APPLY],
  },
  'reinstalled worker': { of: 'worker', ...REINSTALLED },
  'deleted Node of a worker': { of: 'worker', inflict: deleteNode, commands: [APPLY] },
  'stopped API proxy': {
    of: 'worker',
    inflict: (each) => each.stop(NODE_SERVICES['the API proxy']),
    commands: [APPLY],
  },
  'expired kubelet certificate': {
    of: 'worker',
    inflict: expire(KUBELET_CLIENT_CERTIFICATE),
    commands: ['certs renew'],
  },
  'damaged checkpoint': {
    of: 'worker',
    inflict: ({ name }, ill) => ill.fail(name, { of: KUBELET, state: 'ending', error: 'panic', curedBy: 'rebuild' }),
    commands: [APPLY, REBUILD],
    ifShared: SHARED,
  },
  'kubelet that systemd refuses': {
    of: 'worker',
    inflict: ({ name }, ill) => ill.fail(name, { of: KUBELET, state: 'refused', error: 'ConditionPathExists=/x' }),
    commands: [APPLY],
    byHand: {
      advice: /fix why systemd does not start kubelet/,
      act: (machine, { faults }) => {
        faults.delete(machine.name);
        machine.start(KUBELET);
      },
    },
  },
  'read-only disk': {
    of: 'worker',
    inflict: mountReadOnly,
    commands: [],
    byHand: { advice: /writable|mount/, act: (machine) => machine.remove(READ_ONLY) },
  },
  'full disk': {
    of: 'worker',
    inflict: editNode({ pressures: ['DiskPressure'] }),
    commands: [],
    byHand: { advice: /free or add space/, act: editNode({ pressures: [] }) },
  },
  'control plane that is off': { of: 'control-plane', ...SWITCHED_OFF },
  'lost control plane': { of: 'control-plane', ...LOST, losesData: true },
  'lost containerd settings': {
    of: 'control-plane',
    inflict: (each) => each.remove('/etc/containerd/config.toml'),
    commands: [APPLY],
  },
  'lost containerd unit': { of: 'control-plane', inflict: (each) => each.remove(UNIT_PATH), commands: [APPLY] },
  'hung containerd of a control plane': {
    ...CURES['hung containerd'],
    of: 'control-plane',
    inflict: DAMAGES['hung containerd'],
  },
  'reinstalled control plane': { of: 'control-plane', ...REINSTALLED, losesData: true },
  'reinstalled control plane without a Node': {
    of: 'control-plane',
    ...REINSTALLED,
    inflict: (machine, ill) => {
      machine.reinstall();
      deleteNode(machine, ill);
    },
    losesData: true,
  },
  'deleted Node of a control plane': { of: 'control-plane', inflict: deleteNode, commands: [APPLY] },
  'lost label': { of: 'control-plane', inflict: editNode({ isControlPlane: false }), commands: [APPLY] },
  'lost etcd manifest': {
    of: 'control-plane',
    inflict: (each) => each.remove(manifestPath('etcd')),
    commands: [APPLY],
  },
  'lost shared key': { of: 'control-plane', inflict: (each) => each.remove(`${PKI_DIR}/sa.key`), commands: [APPLY] },
  'expired peer certificate': {
    of: 'control-plane',
    inflict: expire(`${PKI_DIR}/etcd/peer.crt`),
    commands: ['certs renew'],
  },
  'damaged database': {
    of: 'control-plane',
    inflict: damageDatabase,
    commands: [APPLY, REBUILD],
    losesData: true,
  },
  'lost etcd data': {
    of: 'control-plane',
    inflict: loseData,
    commands: [REBUILD],
    losesData: true,
  },
  'removed member': { of: 'control-plane', inflict: removeMember, commands: [REBUILD], losesData: true },
  'corrupt member': {
    of: 'control-plane',
    inflict: (machine, ill) => raise('CORRUPT', ill.world.memberOf(machine), ill),
    commands: [REBUILD],
    losesData: true,
    ifShared: /No majority has intact data, so restore a snapshot/,
    byHand: { advice: /etcdctl member remove/, act: removeNamedMember },
  },
  'damaged databases of all members': {
    of: 'cluster',
    inflict: (_machine, ill) => {
      for (const name of ['cp-1', 'cp-2', 'cp-3']) damageDatabase(ill.world.machine(name), ill);
    },
    commands: [APPLY, 'restore SNAPSHOT --allow restore=demo --allow replace=demo'],
    losesData: true,
  },
  'webhook without a backend': {
    of: 'cluster',
    inflict: orphanWebhook,
    commands: [],
    byHand: {
      advice: /^repair the service of the webhook guard\.example\.com/,
      act: (_machine, { objects }) => void objects.delete(WEBHOOK),
    },
  },
  'full etcd': {
    of: 'cluster',
    inflict: (_machine, ill) => {
      const cluster = clusterIn(ill);
      const database = { sizeBytes: 2 * GIB, usedBytes: 2 * GIB, quotaBytes: 2 * GIB };
      for (const member of cluster.members) cluster.change(member, { database });
      for (const member of cluster.members) raise('NOSPACE', member, ill);
    },
    commands: ['etcd defrag'],
  },
  'deleted CoreDNS': { of: 'cluster', inflict: deleteWorkload('kube-system/Deployment/coredns'), commands: [APPLY] },
  'deleted kube-proxy': {
    of: 'cluster',
    inflict: deleteWorkload('kube-system/DaemonSet/kube-proxy'),
    commands: [APPLY],
  },
  'deleted binding': {
    of: 'cluster',
    inflict: (_machine, { objects }) => void objects.delete('clusterrolebinding/kubeadm:get-nodes'),
    commands: [APPLY],
  },
  'typo in the Corefile': { of: 'cluster', inflict: breakCorefile, commands: ['apply --allow repair=coredns'] },
};
