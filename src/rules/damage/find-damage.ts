import { divergenceOf } from '../../facts/damage/member-hashes.ts';
import { otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { brokenLinkOf, type BrokenLink } from './broken-link.ts';
import { NO_CURE, seenClusterOf, type Damage, type DamageInput } from './damage.ts';
import { flawsOf, ownFlawsOf } from './flaws-of-node.ts';
import { missingMajority, quorumFirst, type Links } from './lost-data.ts';
import { damageOfNode, damageOfRetired, expiryOn } from './node-damage.ts';
import { memberNodesOf, retiredNodes } from './member-nodes.ts';
import type { IllNodes } from './object-damage.ts';
import { damagedObjects, failingAddon, missingLeaders, rejectedLogin } from './shared-damage.ts';
import type { Examined, Round } from './shared-files.ts';
import { ELECTED } from '../../facts/damage/ties.ts';
import { emptyOnes, isSplit, undecidedSplit } from './different-clusters.ts';

export function examinedOf(input: DamageInput): readonly Examined[] {
  const memberNodes = memberNodesOf(input);
  return memberNodes.map((memberNode) => ({
    ...memberNode,
    flaws: flawsOf(memberNode, memberNodes, input),
    ownFlaws: ownFlawsOf(memberNode, memberNodes, input),
  }));
}

/** All members, with the first broken link of each. */
export function roundOf(input: DamageInput): Round {
  const memberNodes = examinedOf(input);
  return { memberNodes, links: brokenLinks(memberNodes, input), input };
}

/** The causes of all that is broken, in the order in which they must be repaired. */
export function findDamage(input: DamageInput): readonly Damage[] {
  const memberNodes = examinedOf(input);
  if (memberNodes.length === 0) return [];
  const links = brokenLinks(memberNodes, input);
  const ofNodes = memberNodes.flatMap((memberNode) => damageOfNode(memberNode, { memberNodes, links, input }) ?? []);
  // Each answer of the API may be that of the other cluster, so nothing else can be judged.
  if (isSplit(input)) {
    const empty = ofNodes.filter(({ node = '' }) => links.get(node)?.state === 'empty');
    return (empty.length > 0 ? empty : [undecidedSplit(input)]).map((each) => ({ ...each, isSplit: true }));
  }
  const hasOtherFault = hasAlarm(input) || [...links.values()].some((link) => !isElected(link));
  // After a boot, a controller waits until the lease of its predecessor has ended.
  const isEarly = memberNodes.every(({ role, health }) => role === 'worker' || health.isYoung);
  const ofLeaders = (hasOtherFault ? [] : missingLeaders(input)).map((each) => ({
    ...each,
    ...(isEarly && { isStarting: true as const }),
  }));
  // Controllers end when they lose their lease.
  const own = ofNodes.filter((damage) => ofLeaders.length === 0 || lacksFiles(damage) || damage.isLeftAlone);
  const hasOwnCause = own.some(({ isDown, isStarting }) => isDown && isStarting !== true);
  const waits = ({ node = '' }: Damage): boolean =>
    (seenClusterOf(input) === undefined || mayHangOnServer(node, links)) &&
    memberNodes.some(({ name, role }) => name === node && role === 'worker');
  // Without the API, a renewal may bring back the quorum that all other advice needs.
  const isExpired = ({ node, isDown }: Damage): boolean =>
    isDown &&
    seenClusterOf(input) === undefined &&
    memberNodes.some((each) => each.name === node && each.role === 'control-plane' && expiryOn(each) !== undefined);
  const first = [
    ...own
      .filter(({ isStarting }) => isStarting !== true || ofLeaders.length === 0)
      .toSorted(
        (a, b) =>
          Number(waits(a)) - Number(waits(b)) ||
          Number(isExpired(b)) - Number(isExpired(a)) ||
          urgencyOf(a, links) - urgencyOf(b, links),
      ),
    ...(seenClusterOf(input) === undefined ? rejectedLogin(input) : []),
    ...(onlyWaits(memberNodes, links, input) ? missingMajority(input) : []),
    ...disagreement(input),
    ...retiredNodes(input).map(damageOfRetired),
    ...(hasOwnCause ? [] : ofLeaders),
  ];
  const ill = illNodes(first, input);
  const ofObjects = damagedObjects(input, ill);
  const isExplained = ill === 'all' || ill.length > 0 || ofObjects.some(({ isDown }) => isDown);
  return [...quorumFirst(first, input), ...ofObjects, ...(isExplained ? [] : failingAddon(input))];
}

/** Whether the API is down, and each control plane that is left has only an etcd that has long waited for others. */
function onlyWaits(memberNodes: readonly Examined[], links: Links, input: DamageInput): boolean {
  const controlPlanes = memberNodes.filter(({ role }) => role === 'control-plane');
  const waits = (memberNode: Examined): boolean => {
    const inspection = input.inspections.get(memberNode.name);
    const broken = inspection && brokenLinkOf(memberNode, { inspection, cluster: undefined, isDiverged: false });
    return !links.has(memberNode.name) && broken?.link === 'etcd' && broken.state === 'unready';
  };
  return seenClusterOf(input) === undefined && controlPlanes.length > 0 && controlPlanes.every(waits);
}

const isElected = ({ link }: BrokenLink): boolean => ELECTED.some((name) => name === link);

/** A kubelet keeps its connection to an API server that no longer serves, until that server restarts. */
const mayHangOnServer = (node: string, links: Links): boolean =>
  links.get(node)?.state === 'silent' &&
  [...links.values()].some(({ link }) => link === 'etcd' || link === 'kube-apiserver');

const lacksFiles = ({ cure }: Damage): boolean =>
  cure.by === 'files' && Object.keys({ ...cure.flaws, ...cure.ownFlaws }).length > 0;

/**
 * A repair may bring back the quorum that other advice needs. But missing data may be why a node was stopped.
 * A node whose components all work comes later, because its repair may have to wait until etcd can spare it.
 */
function urgencyOf({ node = '', link, cure, allow, isDown, isStarting }: Damage, links: Links): number {
  const order = [
    cure.by === 'files' && allow === undefined,
    links.get(node)?.state === 'no-data',
    cure.by === 'files',
    true,
  ];
  const isBroken = isDown && isStarting !== true;
  return [isBroken && link !== undefined, isBroken, true].indexOf(true) * order.length + order.indexOf(true);
}

/** A node without its network plugin is not Ready because of an add-on. */
function illNodes(damages: readonly Damage[], input: DamageInput): IllNodes {
  const cluster = seenClusterOf(input);
  const down = damages.filter(({ isDown }) => isDown).map(({ node }) => node);
  if (cluster === undefined || hasAlarm(input) || !down.every((node) => node !== undefined)) return 'all';
  const others = new Set(otherWorkersIn(input.snapshot, input.expected).map(({ name }) => name));
  const away = input.expected.nodes.filter(({ name }) => hostOfNode(input.snapshot, name).state === 'unreachable');
  const unready = Object.values(cluster.nodes).filter(
    ({ name, isReady, lacksNetwork, pressures = [] }) =>
      !others.has(name) &&
      ((!isReady && lacksNetwork !== true) || pressures.some((pressure) => pressure !== 'NetworkUnavailable')),
  );
  return [...new Set([...down, ...[...away, ...unready].map(({ name }) => name)])];
}

function hasAlarm(input: DamageInput): boolean {
  const members = seenClusterOf(input)?.etcdMembers;
  return members?.state === 'known' && members.value.some(({ alarms = [] }) => alarms.length > 0);
}

function brokenLinks(memberNodes: readonly Examined[], input: DamageInput): Links {
  const cluster = seenClusterOf(input);
  const divergence = divergenceOf(input.hashes, controlPlanesOf(input.expected).length);
  const diverged = divergence?.hasMajority === true ? divergence.differing.map(({ address }) => address) : [];
  const empty = emptyOnes(input);
  const all = memberNodes.flatMap((memberNode): readonly (readonly [Examined, BrokenLink])[] => {
    const inspection = input.inspections.get(memberNode.name);
    const [isDiverged, isEmpty] = [diverged.includes(memberNode.address), empty.includes(memberNode.name)];
    const broken = inspection && brokenLinkOf(memberNode, { inspection, cluster, isDiverged, isEmpty });
    return broken === undefined ? [] : [[memberNode, broken]];
  });
  const isWaiting = ([memberNode, { link, state }]: readonly [Examined, BrokenLink]): boolean =>
    link === 'etcd' &&
    (state === 'unready' || state === 'starting') &&
    Object.keys(memberNode.flaws).length === 0 &&
    expiryOn(memberNode) === undefined;
  const lacksOthers =
    controlPlanesOf(input.expected).some(({ name }) => memberNodes.every((memberNode) => memberNode.name !== name)) ||
    all.some((entry) => entry[0].role === 'control-plane' && !isWaiting(entry));
  // Without a quorum, healthy members are not ready either.
  // The rule `etcd-alarm` explains what an alarm stops. That includes the renewal of leases, which ends the leaders.
  const isStoppedByAlarm = (broken: BrokenLink): boolean =>
    hasAlarm(input) &&
    broken.link !== 'containerd' &&
    (broken.state === 'unready' || (isElected(broken) && broken.cannotStart !== true));
  const isConsequence = (entry: readonly [Examined, BrokenLink]): boolean =>
    cluster === undefined ? lacksOthers && isWaiting(entry) : isStoppedByAlarm(entry[1]);
  return new Map(all.filter((entry) => !isConsequence(entry)).map(([{ name }, broken]) => [name, broken]));
}

function disagreement({ hashes, expected }: DamageInput): readonly Damage[] {
  const controlPlanes = controlPlanesOf(expected);
  const divergence = divergenceOf(hashes, controlPlanes.length);
  if (divergence === undefined || divergence.hasMajority) return [];
  const nameAt = (address: string): string => controlPlanes.find((node) => node.address === address)?.name ?? address;
  return [
    {
      code: 'component-down',
      title: 'the etcd members have different data, and no majority agrees',
      evidence: divergence.differing.map(({ address, hash }) => `the data of ${nameAt(address)} has the hash ${hash}`),
      fix: {
        text: 'decide which member has the right data, by comparing objects through the API server of each. Remove the others with kubewright node remove, or restore a snapshot from kubewright backup list',
      },
      cure: NO_CURE,
      isDown: true,
    },
  ];
}
