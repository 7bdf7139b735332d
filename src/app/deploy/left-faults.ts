import { nextOf } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import type { LeftDamage } from '../../planners/repair/left-damage.ts';
import { faultsOf } from '../../rules/damage/damage-findings.ts';
import type { Finding } from '../../rules/finding.ts';

export const faultsLeft = ({ damages, withheld }: LeftDamage): readonly Finding[] =>
  faultsOf([...new Set([...damages, ...withheld])]);

/** Gives the error about a cluster that does not answer its cause. */
export function explainByFaults(error: unknown, left: LeftDamage, options: string): unknown {
  const faults = faultsLeft(left);
  const [first] = faults;
  if (first === undefined || !(error instanceof AppError) || error.code !== 'cluster-unreachable') return error;
  const { text, command } = nextOf(first);
  return new AppError(error.code, first.title, {
    changed: 'nothing',
    details: [
      ...faults.flatMap(({ title, evidence }) => [...(title === first.title ? [] : [title]), ...evidence]),
      ...(command === undefined ? [] : [`fix: ${text}`]),
    ],
    hint: command === undefined ? text : `${command}${options}`,
    cause: error,
  });
}
