import { hostOfNode } from '../../../facts/observed.ts';
import { STATE_WORDS, brokenLinkOf, quoteLines, type BrokenLink } from '../../../rules/damage/broken-link.ts';
import { runAdvice, type Advice } from '../../../errors/advice.ts';
import type { Damage, DamageInput } from '../../../rules/damage/damage.ts';
import { adviceWithoutQuorum, hasLostData, type Links } from '../../../rules/damage/lost-data.ts';
import { memberNodesOf, type MemberNode } from '../../../rules/damage/member-nodes.ts';
import { controlPlanesOf } from '../../../rules/verify/expected-cluster.ts';

type Fault = Pick<Damage, 'title' | 'evidence' | 'fix'>;

/** What the diagnosis means for a recovery. */
export interface DamagedMembers {
  /** Reachable control planes whose data etcd cannot use, each with lines for people. */
  readonly unusable: ReadonlyMap<string, readonly string[]>;
  /** A fault that a recovery does not repair, or that may hide good data. */
  readonly blocking?: Fault | undefined;
  /** A member of which it is not known yet whether it can start. */
  readonly undecided?: Fault | undefined;
  /** The advice for the case that no member has usable data. Undefined if snapshots may have been overlooked. */
  readonly restore?: Advice | undefined;
}

export const NO_DAMAGE: DamagedMembers = { unusable: new Map() };

const NO_DATA: BrokenLink = { link: 'etcd', state: 'no-data', quote: '' };

/** For a cluster that does not answer. `dead`: control planes whose data the user has given up. */
export function damagedMembers(
  { damages, seen }: { readonly damages: readonly Damage[]; readonly seen: DamageInput },
  dead: ReadonlySet<string>,
): DamagedMembers {
  const planes = memberNodesOf(seen).filter(({ role }) => role === 'control-plane');
  const links = linksOf(planes, seen);
  const lost = [...linksOf(planes, withoutUnits(seen))].filter(([, broken]) => hasLostData(broken));
  const forLostData = adviceWithoutQuorum(links, seen).text;
  // etcd also ends because of a full disk or a damaged certificate. Its data may then be the most recent.
  const curable = damages.find(
    ({ node = '', fix, stronger = [] }) =>
      !dead.has(node) &&
      (stronger.at(-1)?.fix ?? fix).text !== forLostData &&
      lost.some(([name, { state }]) => name === node && state === 'ending'),
  );
  const undecided = planes.find((plane) => !dead.has(plane.name) && isUndecided(plane, links, seen));
  return {
    unusable: new Map(lost.map(([name, broken]) => [name, linesOf(name, broken)])),
    blocking: damages.find(({ cure }) => cure.by === 'admin-binding') ?? curable,
    undecided: undecided && {
      title: `etcd does not answer on ${undecided.name}, and kubewright cannot tell whether its data is usable`,
      evidence: quoteLines('etcd', links.get(undecided.name)?.quote ?? ''),
      fix: runAdvice('kubewright verify', 'which shows why'),
    },
    restore: restoreAdvice(new Map(lost), seen),
  };
}

function linksOf(planes: readonly MemberNode[], { inspections }: DamageInput): Links {
  return new Map(
    planes.flatMap((plane) => {
      const inspection = inspections.get(plane.name);
      const broken = inspection && brokenLinkOf(plane, { inspection, cluster: undefined, isDiverged: false });
      return broken === undefined ? [] : [[plane.name, broken] as const];
    }),
  );
}

/** A broken unit comes first in a diagnosis, and would hide the state of etcd. */
function withoutUnits(seen: DamageInput): DamageInput {
  const inspections = [...seen.inspections].map(
    ([name, inspection]) => [name, { ...inspection, trouble: { ...inspection.trouble, services: {} } }] as const,
  );
  return { ...seen, inspections: new Map(inspections) };
}

function isUndecided({ name, host }: MemberNode, links: Links, { inspections }: DamageInput): boolean {
  if (!host.hasEtcdData || host.ownEtcd?.isAnswering === true) return false;
  return !inspections.has(name) || links.get(name)?.state === 'starting';
}

const linesOf = (name: string, { state, quote }: BrokenLink): readonly string[] => [
  `${name}: etcd ${STATE_WORDS[state]}`,
  ...quoteLines(`${name}: etcd`, quote),
];

function restoreAdvice(lost: Links, seen: DamageInput): Advice | undefined {
  const names = controlPlanesOf(seen.expected).map(({ name }) => name);
  const isUnasked = (name: string): boolean =>
    hostOfNode(seen.snapshot, name).state === 'known' && !seen.inspections.has(name);
  const advice = adviceWithoutQuorum(new Map(names.map((name) => [name, lost.get(name) ?? NO_DATA])), seen);
  return advice.command === undefined && (seen.inspections.size === 0 || names.some(isUnasked)) ? undefined : advice;
}
