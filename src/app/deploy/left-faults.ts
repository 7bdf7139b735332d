import { advising, allowing } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import type { DeployInput } from '../../planners/deploy/plan-deploy.ts';
import type { LeftDamage } from '../../planners/repair/left-damage.ts';
import { faultsOf, findingOfDamage } from '../../rules/damage/damage-findings.ts';
import type { Damage } from '../../rules/damage/damage.ts';
import type { Finding } from '../../rules/finding.ts';
import type { PlanContext } from './plan-context.ts';

export const faultsLeft = ({ damages, withheld, ignored = [] }: LeftDamage): readonly Finding[] =>
  faultsOf([...new Set([...damages, ...withheld, ...ignored])]);

type Seen = Pick<DeployInput, 'cluster' | 'snapshot'>;

const isControlPlane = ({ nodes }: Seen['cluster'], node: string | undefined): boolean =>
  nodes.some(({ name, role }) => name === node && role === 'control-plane');

/** Without the API, preflight takes a control plane that is off for a new machine. */
function isOutage({ damages }: LeftDamage, { cluster, snapshot }: Seen): boolean {
  const isOfControlPlane = ({ node, lacksQuorum }: Damage): boolean => lacksQuorum ?? isControlPlane(cluster, node);
  return snapshot.cluster.state !== 'known' && damages.some((each) => each.isDown && isOfControlPlane(each));
}

/** A refusal that leaves the cure to `verify` gets that of the control plane whose repair is withheld. */
export function adviseByFaults(
  error: unknown,
  { withheld }: LeftDamage,
  { cluster, mode, purpose }: Pick<Seen, 'cluster'> & Pick<PlanContext, 'mode' | 'purpose'>,
  options: string,
): unknown {
  const damage = withheld.find(({ node }) => isControlPlane(cluster, node));
  if (damage === undefined || !(error instanceof AppError) || error.command !== `kubewright verify${options}`)
    return error;
  const { title, evidence } = findingOfDamage(damage);
  // The repair may need the flags that the user has given. Other commands than `apply` do not take its flag.
  const flag = purpose.kind === 'run' && 'repaired' in mode ? damage.allow : undefined;
  return new AppError(error.code, error.what, {
    changed: 'nothing',
    details: [...error.details, title, ...evidence.map((line) => `  ${line}`)],
    ...(flag === undefined
      ? advising(damage.fix, options)
      : { hint: damage.fix.text, ...allowing([`${flag.code}=${flag.name}`]) }),
    cause: error,
  });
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
