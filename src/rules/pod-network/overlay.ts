import { overlayOf } from '../network/member-paths.ts';
import { defineMachineRule } from '../preflight/preflight-rule.ts';
import { isIPv4Address, isWithinRange } from '../../model/ranges.ts';
import { complainOf, type Complaint } from '../rule.ts';
import type { FreshMachine, PreflightView } from '../preflight/preflight-input.ts';

/** flannel makes its link, its routes and its file as soon as it has read the nodes. */
const START_SECONDS = 30;
const BACKEND_DATA = 'flannel.alpha.coreos.com/backend-data';

/** The workload of flannel, if it has a ready pod on every node. */
function runningFlannel({ parts, snapshot: { cluster } }: PreflightView): string | undefined {
  const name = parts.workloads.find((each) => each.name.includes('flannel'))?.name;
  if (name === undefined || cluster.state !== 'known') return undefined;
  const workload = cluster.value.workloads[name];
  return workload?.isRolledOut === true && workload.ready >= Object.keys(cluster.value.nodes).length ? name : undefined;
}

/** Other nodes send to the MAC address that flannel has published. udev may replace it afterwards. */
function otherMac({ node, preflight }: FreshMachine, { snapshot: { cluster } }: PreflightView): readonly string[] {
  const data = cluster.state === 'known' ? cluster.value.nodes[node.name]?.annotations[BACKEND_DATA] : undefined;
  const [published, own] = [/"VtepMAC":"([\da-f:]{17})"/.exec(data ?? '')?.[1], preflight.member?.flannel.mac];
  return published && own && published !== own
    ? [`flannel.1 has the MAC address ${own}, and other nodes send to ${published}`]
    : [];
}

/** The bridge keeps its address if the node gets another pod subnet, and the CNI plugin then rejects it. */
function otherBridge(machine: FreshMachine, view: PreflightView): readonly Complaint[] {
  const [subnet, { name }] = [overlayOf(machine, view)?.address, machine.node];
  const others = machine.host.addresses.filter(
    ({ interface: link, address, prefixLength }) =>
      link === 'cni0' &&
      isIPv4Address(address) &&
      subnet &&
      !isWithinRange(`${subnet}/32`, `${address}/${prefixLength}`),
  );
  return complainOf(
    others.map(
      ({ address, prefixLength }) => `cni0 has ${address}/${prefixLength}, and the node's subnet begins at ${subnet}`,
    ),
    {
      title: "the bridge of the pods has an address outside the node's pod subnet",
      fix: `on ${name}, run ip link delete cni0. Then delete the pods of that node, so that they get a new network`,
      isFailure: true,
    },
  );
}

/** An adopted flannel may give its CNI file another name. */
const lostFiles = (
  { hasPlugin, hasConfig, hasSubnet }: Readonly<Record<'hasPlugin' | 'hasConfig' | 'hasSubnet', boolean>>,
  isOwn: boolean,
): readonly string[] => [
  ...(hasPlugin ? [] : ['/opt/cni/bin/flannel']),
  ...(hasConfig || !isOwn ? [] : ['/etc/cni/net.d/10-flannel.conflist']),
  ...(hasSubnet ? [] : ['/run/flannel/subnet.env']),
];

/** A restart of the machine's network can remove these, and flannel does not make all of them again. */
export const overlayGone = defineMachineRule({
  code: 'pod-network',
  onMembers: { breaks: ['pod network'], isCheap: true, isOnly: true },
  severity: 'error',
  title: 'the node has lost what flannel had set up',
  why: 'pods on this node do not start, or do not reach pods on other nodes',
  fix: 'delete the pod of flannel on the node',
  judgeMachine: (machine, view) => {
    const [name, { member }] = [runningFlannel(view), machine.preflight];
    if (member === undefined || name === undefined || member.flannel.ageSeconds < START_SECONDS) return [];
    const peers = view.fresh.filter((other) => other !== machine && overlayOf(other, view) !== undefined);
    const [hasPeer, isOwn] = [peers.length > 0, view.parts.network.name === 'flannel'];
    // An adopted flannel may have other paths, or `DirectRouting`, with which neighbours need no route through the link.
    const needsRoutes = isOwn ? hasPeer : peers.some(({ preflight }) => preflight.member?.flannel.hasRoutes);
    const lost = [
      ...(hasPeer && overlayOf(machine, view) === undefined ? ['flannel.1 is missing, or has no address'] : []),
      ...(needsRoutes && !member.flannel.hasRoutes ? ['no route leads through flannel.1'] : []),
      ...(hasPeer ? otherMac(machine, view) : []),
      ...lostFiles(member.flannel, isOwn).map((path) => `${path} is missing`),
    ];
    return [...complainOf(lost, { isFailure: isOwn, restarts: [name] }), ...(isOwn ? otherBridge(machine, view) : [])];
  },
});
