import { ifLost } from '../../errors/advice.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { adviceForCorrupt } from '../evidence/etcd-space.ts';
import { NO_CURE, seenClusterOf, type Damage, type DamageInput, type Remedy } from './damage.ts';
import { quorumFirst } from './lost-data.ts';

/** A repair that an earlier plan of this command had. One command tries each once, so it cannot loop. */
export interface Attempt {
  readonly damage: Damage;
  /** The ID of its last step. */
  readonly step: string;
  /** A gate or another step kept it from running. So it has not failed. */
  readonly wasBlocked?: true;
}

const subjectsOf = ({ cure }: Remedy): readonly string[] => {
  if (cure.by === 'pods') return cure.workloads;
  if (cure.by === 'objects') return cure.objects.map(({ ref }) => `${ref.kind}/${ref.name}`);
  return cure.by === 'files' ? Object.keys({ ...cure.flaws, ...cure.ownFlaws }) : [];
};

/** A repair of files includes a restart. */
function covers({ damage: tried }: Attempt, { node, link }: Damage, remedy: Remedy): boolean {
  const subjects = subjectsOf(remedy);
  const isSame =
    subjects.length === 0 ? tried.link === link : subjects.every((each) => subjectsOf(tried).includes(each));
  return tried.node === node && tried.cure.by === remedy.cure.by && isSame;
}

const AFTER_ALL: Remedy = { fix: { text: 'fix what the run reports. Then run kubewright verify' }, cure: NO_CURE };

const attemptOf = (damage: Damage, remedy: Remedy, attempts: readonly Attempt[]): Attempt | undefined =>
  attempts.find((each) => covers(each, damage, remedy));

const remediesOf = (damage: Damage): readonly Remedy[] => [damage, ...(damage.stronger ?? [])];

function withRemedy(damage: Damage, remedy: Remedy): Damage {
  const { allow: _allow, costs: _costs, lacksQuorum: _lacksQuorum, stronger: _stronger, ...cause } = damage;
  return { ...cause, ...remedy };
}

type IsAsked = (remedy: Remedy, damage: Damage) => boolean;

/** The damage with the remedy whose turn it is: the one that the user asks for, or the mildest that was not tried. */
export function chooseRemedy(damage: Damage, attempts: readonly Attempt[], isAsked: IsAsked): Damage {
  const { allow, costs, node } = damage;
  const all = remediesOf(damage);
  const left = all.slice(all.findLastIndex((each) => attemptOf(damage, each, attempts)) + 1);
  const asked = left.findIndex((each) => isAsked(each, damage));
  const [remedy = AFTER_ALL, ...rest] = left.slice(Math.max(0, asked));
  // A costly repair that has failed has rolled back, and the ordinary plan must not repeat it.
  const hasRolledBack = allow !== undefined && costs !== undefined && remedy !== damage && node !== undefined;
  return { ...withRemedy(damage, remedy), stronger: rest, ...(hasRolledBack && { isLeftAlone: true }) };
}

/** The repair of a control plane waits until etcd can spare its member. */
function afterBlock({ node = '' }: Damage, others: readonly Damage[], { expected, snapshot }: DamageInput): Remedy {
  const controlPlanes = controlPlanesOf(expected).map(({ name }) => name);
  if (!controlPlanes.includes(node)) return AFTER_ALL;
  const away = controlPlanes.filter((name) => hostOfNode(snapshot, name).state === 'unreachable');
  const [first] = away;
  if (first !== undefined) {
    const text = `start ${away.join(' and ')}, or repair the network. Then run kubewright verify. ${ifLost(first)}`;
    return { fix: { text }, cure: NO_CURE };
  }
  const down = others.find((each) => each.isDown && each.node !== node && controlPlanes.includes(each.node ?? ''));
  if (down === undefined) {
    const members = seenClusterOf({ snapshot })?.etcdMembers;
    const text = members?.state === 'known' ? adviceForCorrupt(members.value) : undefined;
    return text === undefined ? AFTER_ALL : { fix: { text }, cure: NO_CURE };
  }
  return { fix: { ...down.fix, text: `bring back ${down.node} first: ${down.fix.text}` }, cure: NO_CURE };
}

/** The damages with their next remedies, in the order in which they can be cured. */
export function chooseRemedies(
  damages: readonly Damage[],
  attempts: readonly Attempt[],
  isAsked: IsAsked,
  input: DamageInput,
): readonly Damage[] {
  const blocked = damages.filter((damage) =>
    remediesOf(damage).some((remedy) => attemptOf(damage, remedy, attempts)?.wasBlocked),
  );
  const others = damages.flatMap((damage) => (blocked.includes(damage) ? [] : chooseRemedy(damage, attempts, isAsked)));
  return [
    ...quorumFirst(others, input),
    ...blocked.map((damage): Damage => ({
      ...withRemedy(damage, afterBlock(damage, others, input)),
      isLeftAlone: true,
    })),
  ];
}
