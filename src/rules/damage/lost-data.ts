import { hostOfNode } from '../../facts/observed.ts';
import { majority } from '../../model/quorum.ts';
import { adviceForCorrupt } from '../evidence/etcd-space.ts';
import { isBare } from '../machine/machines.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import type { BrokenLink } from './broken-link.ts';
import { runAdvice, startOrDrop, type Advice } from '../../errors/advice.ts';
import { NO_CURE, seenClusterOf, type Damage, type DamageInput } from './damage.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';

/** The broken links of all nodes, by node. */
export type Links = ReadonlyMap<string, BrokenLink>;

/** What etcd says if it cannot use its files. Other errors may come from its manifest, or from a lack of memory. */
const DATA_ERRORS = /panic|database|bolt|\bwal\b|snap(?!shot-)|crc|raft|corrupt|bootstrapped|removed from/i;

/** These often have the path of the data in them. */
const OTHER_ERRORS =
  /\bflag\b|no space left|quota exceeded|permission denied|read-only file|cannot allocate|too many open/i;

/**
 * Whether etcd cannot go on with what this member has.
 * For a member that crashes, this is only a suspicion until a restart has failed.
 */
export function hasLostData(broken: BrokenLink | undefined): boolean {
  if (broken?.link !== 'etcd') return false;
  if (broken.state === 'ending') return DATA_ERRORS.test(broken.quote) && !OTHER_ERRORS.test(broken.quote);
  return ['no-data', 'empty', 'no-member', 'diverged'].includes(broken.state);
}

/** Whether the facts show that no restart and no file can help. */
export const hasProvenLoss = (broken: BrokenLink | undefined): boolean =>
  hasLostData(broken) && broken?.state !== 'ending';

/** Whether the other members can take this one out, and in again. */
export function haveOthersQuorum(node: string, input: DamageInput): boolean {
  const members = seenClusterOf(input)?.etcdMembers;
  const voters = members?.state === 'known' ? members.value.filter(({ isLearner }) => !isLearner) : [];
  const others = voters.filter(({ name, isHealthy }) => name !== node && isHealthy);
  return others.length >= majority(voters.length);
}

function hasBareMachine(node: string, { snapshot }: DamageInput): boolean {
  const host = hostOfNode(snapshot, node);
  return host.state === 'known' && isBare(host.value);
}

/** The way out if a member has lost its data, and the others have no quorum. */
export function adviceWithoutQuorum(links: Links, input: DamageInput): Advice {
  const members = seenClusterOf(input)?.etcdMembers;
  const ofCorrupt = members?.state === 'known' ? adviceForCorrupt(members.value) : undefined;
  if (ofCorrupt !== undefined) return { text: ofCorrupt };
  const controlPlanes = controlPlanesOf(input.expected).map(({ name }) => name);
  const others = controlPlanes.filter((name) => !hasLostData(links.get(name)) && !hasBareMachine(name, input));
  if (others.length === 0) return restoreAdvice(links, input);
  const unreached = others.filter((name) => hostOfNode(input.snapshot, name).state !== 'known');
  // A recovery needs one member with data.
  if (unreached.length === others.length) return { text: startOrDrop(unreached) };
  const [its, they, it] = unreached.length === 1 ? ['its', 'it', 'it'] : ['their', 'they', 'them'];
  const dead = unreached.map((name) => `--dead ${name}`).join(' ');
  if (unreached.length > 0)
    return {
      text: `start ${unreached.join(' and ')}, or repair ${its} network. If ${they} will not come back, run kubewright recover ${dead} --allow recover=${input.expected.name}, which lets etcd go on without ${it}`,
    };
  return others.length >= majority(controlPlanes.length)
    ? { text: `repair ${others.join(' and ')} first, so that etcd has a quorum. Then run kubewright verify again` }
    : runAdvice(
        `kubewright recover --allow recover=${input.expected.name}`,
        `which lets etcd go on with the data of ${others.join(' or ')}. The other control planes then join again, and lose labels and taints that the cluster file does not have`,
      );
}

/** For members that only wait for a quorum. Their own nodes show no cause if too many machines are off or bare. */
export function missingMajority(input: DamageInput): readonly Damage[] {
  const controlPlanes = controlPlanesOf(input.expected);
  const missing = controlPlanes.flatMap(({ name }) => {
    const host = hostOfNode(input.snapshot, name);
    if (host.state === 'unreachable') return { name, line: host.why };
    return hasBareMachine(name, input) ? { name, line: `the machine of ${name} has no files of Kubernetes` } : [];
  });
  if (controlPlanes.length - missing.length >= majority(controlPlanes.length)) return [];
  return [
    {
      code: 'component-down',
      title: `etcd has no quorum without ${missing.map(({ name }) => name).join(' and ')}`,
      evidence: missing.map(({ line }) => line),
      fix: adviceWithoutQuorum(new Map(), input),
      cure: NO_CURE,
      lacksQuorum: true,
      isDown: true,
    },
  ];
}

/** A recovery or a restore loses something, so all that may bring back the quorum comes first. Else the order stays. */
export function quorumFirst(
  damages: readonly Damage[],
  { expected }: Pick<DamageInput, 'expected'>,
): readonly Damage[] {
  if (!damages.some(({ lacksQuorum }) => lacksQuorum)) return damages;
  const mayHelp = ({ node, isDown, isStarting, lacksQuorum }: Damage): boolean =>
    isDown && !isStarting && !lacksQuorum && controlPlanesOf(expected).some(({ name }) => name === node);
  return damages.toSorted((a, b) => Number(mayHelp(b)) - Number(mayHelp(a)));
}

/** A member that has started empty may have taken snapshots of nothing since. */
export function restoreAdvice(
  links: Links,
  { inspections, expected }: DamageInput,
  why = 'no member has usable data',
): Advice {
  const snapshots = [...inspections].flatMap(([node, { snapshots: all, memberBornAt }]) => {
    const lostAt = links.get(node)?.state === 'empty' && memberBornAt > 0 ? memberBornAt : Infinity;
    return all.filter(({ at }) => at < lostAt).map((snapshot) => ({ node, ...snapshot }));
  });
  const newest = snapshots.toSorted((a, b) => a.at - b.at).at(-1);
  if (newest === undefined)
    return {
      text: 'no member has usable data, and no control plane has a snapshot. Give your newest backup to kubewright restore. Without one, only kubewright reset and a new cluster remain',
    };
  const time = new Date(newest.at * 1000).toISOString().replace('.000', '');
  return runAdvice(
    `kubewright restore ${newest.node}:${newest.name} ` +
      `--allow restore=${expected.name} --allow replace=${expected.name}`,
    `because ${why}. All changes of objects since ${time} are lost. All pods restart, and lose their emptyDir volumes`,
  );
}

/**
 * Data that is missing may still exist. A failed start leaves a new folder `member`, into which `mv` would move the old.
 * A kubelet starts no pod for minutes while its API server hangs without etcd.
 * `isStopped`: a person seems to be at work there, so no script may follow `ifLost` unread.
 */
export function adviceForMissingData(node: string, ifLost: Advice, isStopped: boolean): Advice {
  const text = `was the data moved, or is its disk not mounted? Then on ${node}, stop the kubelet, etcd and the API server, rename any new ${ETCD_DATA}/member, mount the disk or move the data back, and start the kubelet. If the data is lost: ${ifLost.text}`;
  return isStopped ? { text } : { ...ifLost, text };
}
