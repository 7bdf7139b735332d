import { NODE_PRESSURES, type NodeFact, type NodePressure } from '../../facts/cluster-facts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { KUBELET_CONF, KUBEADM_TRACES } from '../../facts/kubernetes-paths.ts';
import type { DiskFact } from '../../facts/machine/resources.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { quote } from '../../shell/quote.ts';
import { megabytes } from '../../util/megabytes.ts';
import { complainOf, defineRule, judgeSeen, type Complaint, type Verdict } from '../rule.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

export function isBare({ units, files, hasEtcdData }: HostFacts): boolean {
  // kubeadm reset leaves the unit.
  const gone = units[NODE_SERVICES.kubelet]?.load === 'not-found' ? [KUBELET_CONF] : KUBEADM_TRACES;
  return gone.every((path) => files[path]?.type === 'absent') && !hasEtcdData;
}

/**
 * Nodes of the cluster whose machine in the file has nothing of Kubernetes.
 * Every other finding about such a node follows from that.
 */
export function bareNodes({ snapshot, expected }: Pick<VerifyInput, 'snapshot' | 'expected'>): readonly string[] {
  const { cluster } = snapshot;
  if (cluster.state !== 'known') return [];
  const { nodes, etcdMembers } = cluster.value;
  // People delete the Node of a reinstalled control plane, and its etcd member stays.
  const members = etcdMembers.state === 'known' ? etcdMembers.value.map(({ name }) => name) : [];
  return expected.nodes.flatMap(({ name }) => {
    const host = hostOfNode(snapshot, name);
    const isListed = Object.hasOwn(nodes, name) || members.includes(name);
    return isListed && host.state === 'known' && isBare(host.value) ? [name] : [];
  });
}

function complaintOf(node: string, isSilent: boolean): Complaint {
  const evidence = [
    `its machine has no files of Kubernetes, such as ${KUBELET_CONF}`,
    `the kubelet of the old node ${isSilent ? 'has stopped reporting' : 'still reports'}`,
  ];
  const elsewhere = `compare the address of ${node} in the cluster file with kubectl get node ${node} -o wide. If the machine was just reset or reinstalled, wait a minute, and run kubewright apply --allow reinstalled=${node}`;
  return {
    node,
    evidence,
    ...(isSilent && { command: `kubewright apply --allow reinstalled=${node}` }),
    fix: isSilent
      ? `if the machine was reset, reinstalled or replaced, run kubewright apply --allow reinstalled=${node}. Otherwise, correct its address in the cluster file`
      : elsewhere,
  };
}

/** The machine of each node is the one that joined. */
export const machineBare = defineRule({
  code: 'machine-bare',
  place: { subject: 'machine', role: 'cause' },
  severity: 'error',
  title: 'a bare machine has the name of a node',
  why: 'the machine was reinstalled or replaced, or its address is wrong. kubewright does not let it join while the cluster has the old node',
  fix: 'if it is the right machine, run kubewright apply --allow reinstalled=NODE',
  probes: () => [
    { probe: 'unit', unit: NODE_SERVICES.kubelet },
    { probe: 'file', path: KUBELET_CONF, text: false },
  ],
  judge: (input: Pick<VerifyInput, 'snapshot' | 'expected'>) =>
    judgeSeen(input.snapshot.cluster, { what: 'nodes of the cluster' }, ({ nodes }) =>
      bareNodes(input).map((node) => complaintOf(node, nodes[node] === undefined || nodes[node].isSilent === true)),
    ),
});

/** Names for people of the services that do not run on a host. Services that were not inspected do not count. */
export function stoppedServices({ units }: Pick<HostFacts, 'units'>): readonly string[] {
  return Object.entries(NODE_SERVICES).flatMap(([name, unit]) =>
    units[unit] !== undefined && !RUNNING.includes(units[unit].active) ? [name] : [],
  );
}

const RUNNING: readonly string[] = ['active', 'reloading'];

function judgeServices({ name: node }: ExpectedNode, host: HostFacts): readonly Verdict[] {
  return stoppedServices(host).flatMap((name) => {
    const unit = NODE_SERVICES[name as keyof typeof NODE_SERVICES];
    const { active = '', enabled = '' } = host.units[unit] ?? {};
    return complainOf([`${unit} is ${active}${enabled === 'enabled' ? '' : `, and ${enabled || 'not enabled'}`}`], {
      node,
      title: `${name} does not run on ${node}`,
    });
  });
}

/** containerd, the kubelet and the API proxy run on every node. */
export const serviceStopped: VerifyRule = defineRule({
  code: 'service-stopped',
  place: { subject: 'runtime', role: 'cause' },
  severity: 'error',
  title: 'a service of the node does not run',
  why: 'no pod starts on the node, and after some time Kubernetes moves its pods to other nodes',
  fix: 'run kubewright apply, which starts it again. On the node, systemctl status and journalctl -u with the name of the service show why it ended',
  command: 'kubewright apply',
  probes: () => Object.values(NODE_SERVICES).map((unit) => ({ probe: 'unit', unit }) as const),
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) => onHost(node, input, 'services', (host) => judgeServices(node, host))),
});

const MOST_NAMED = 8;
/** The node controller then removes the taint. */
const CLEARING = quote(JSON.stringify({ status: { conditions: [{ type: 'NetworkUnavailable', $patch: 'delete' }] } }));

const afterwards = (nodes: string): string =>
  `kubectl describe node ${nodes} has the times. The condition ends up to five minutes later`;

/** `nodes`: all that have the condition, so that they share one advice. */
const PRESSURES: Readonly<Record<NodePressure, { title: string; fix: (nodes: string) => string }>> = {
  DiskPressure: {
    title: 'the disk of the node is nearly full',
    fix: (nodes) =>
      `run df -h /var/lib/kubelet /var/lib/containerd /var/log on the node, then free or add space. ${afterwards(nodes)}`,
  },
  MemoryPressure: {
    title: 'the node has hardly any memory left',
    fix: (nodes) =>
      `find what uses the memory with ps -eo rss,comm --sort=-rss on the node. Limit or move it, or add memory. ${afterwards(nodes)}`,
  },
  PIDPressure: {
    title: 'the node has hardly any process numbers left',
    fix: (nodes) =>
      `find what has the most threads with ps -eo nlwp,comm --sort=-nlwp on the node. Stop it, or raise kernel.pid_max. ${afterwards(nodes)}`,
  },
  NetworkUnavailable: {
    title: 'a network plugin or a cloud controller has marked the network of the node as down',
    fix: (nodes) =>
      `if the program that set the condition still runs in the cluster, read its log. If it was removed, nothing clears the condition, so run kubectl patch node ${nodes} --subresource=status -p ${CLEARING}`,
  },
};

function judgePressure(pressure: NodePressure, nodes: readonly NodeFact[]): readonly Complaint[] {
  const { title, fix } = PRESSURES[pressure];
  const affected = nodes.filter(({ pressures }) => pressures?.includes(pressure));
  const names = affected.length > MOST_NAMED ? 'NODE' : affected.map(({ name }) => name).join(' ');
  return affected.map(({ name, networkUnavailable }) => {
    const origin = pressure === 'NetworkUnavailable' && networkUnavailable ? `: ${networkUnavailable}` : '';
    const evidence = [`its condition ${pressure} is True${origin}`];
    return { node: name, title: `${title} (${pressure})`, evidence, fix: fix(names) };
  });
}

/** No node has a condition that keeps pods away. A node with such a condition can still be Ready. */
export const nodePressure: VerifyRule = defineRule({
  code: 'node-pressure',
  place: { subject: 'machine', role: 'cause' },
  severity: 'error',
  title: 'the node accepts no pods',
  why: 'the node gets no ordinary pods, although it is Ready. If it lacks a resource, the kubelet also ends pods there',
  fix: 'free disk space, memory or processes, as the finding says. For NetworkUnavailable, repair the program that set the condition, or clear it if that program was removed',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'conditions of the nodes' }, ({ nodes }) => {
      const own = expected.nodes.flatMap(({ name }) => nodes[name] ?? []);
      return NODE_PRESSURES.flatMap((pressure) => judgePressure(pressure, own));
    }),
});

function lineOf({ mountPoint, paths, sizeBytes, freeBytes, lacks }: DiskFact): string {
  const left = lacks === 'inodes' ? 'hardly any inodes' : `${megabytes(freeBytes)} of ${megabytes(sizeBytes)}`;
  return `${mountPoint} has ${left} left, and holds ${paths.join(', ')}`;
}

/** The kubelet watches only its own disk and that of the images (kubernetes 103032). */
export const neededDiskFull: VerifyRule = defineRule({
  code: 'disk-full',
  place: { subject: 'machine', role: 'symptom' },
  severity: 'warning',
  title: 'a disk that the node needs is full, or nearly so',
  why: 'logs and audit events are lost, new containers may not start, and etcd stops if it cannot write',
  fix: 'free or add space on the node. To find the largest folders, run du -xh -d 2 on the mount point',
  probes: () => [{ probe: 'resources' }],
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'disks', ({ resources }) => {
        if (resources?.disks.length === 0)
          return [{ node: node.name, what: 'disks', why: 'df did not answer in time' }];
        const full = resources?.disks.filter(({ lacks }) => lacks !== undefined) ?? [];
        return complainOf(full.map(lineOf), { node: node.name });
      }),
    ),
});
