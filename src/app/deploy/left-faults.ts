import { advising } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import type { DeployInput } from '../../planners/deploy/plan-deploy.ts';
import type { LeftDamage } from '../../planners/repair/left-damage.ts';
import { faultsOf } from '../../rules/damage/damage-findings.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import type { Finding } from '../../rules/finding.ts';

export const faultsLeft = ({ damages, withheld, ignored = [] }: LeftDamage): readonly Finding[] =>
  faultsOf([...new Set([...damages, ...withheld, ...ignored])]);

type Seen = Pick<DeployInput, 'cluster' | 'snapshot'>;

/** Without the API, preflight takes a control plane that is off for a new machine. */
function isOutage({ damages }: LeftDamage, { cluster, snapshot }: Seen): boolean {
  const isOfControlPlane = ({ node, lacksQuorum }: Damage): boolean =>
    lacksQuorum ?? cluster.nodes.some(({ name, role }) => name === node && role === 'control-plane');
  return snapshot.cluster.state !== 'known' && damages.some((each) => each.isDown && isOfControlPlane(each));
}

/** Gives the error about a cluster that does not answer its cause. */
export function explainByFaults(error: unknown, left: LeftDamage, seen: Seen, options: string): unknown {
  const faults = faultsLeft(left);
  const [first] = faults;
  if (first === undefined || !(error instanceof AppError)) return error;
  if (error.code !== 'cluster-unreachable' && !(error.code === 'host-unreachable' && isOutage(left, seen)))
    return error;
  const { fix: text, command } = first;
  return new AppError(error.code, first.title, {
    changed: 'nothing',
    details: faults.flatMap(({ title, evidence }) => [...(title === first.title ? [] : [title]), ...evidence]),
    ...advising({ text, command }, options),
    cause: error,
    ...(error.answer !== undefined && { answer: error.answer }),
  });
}
