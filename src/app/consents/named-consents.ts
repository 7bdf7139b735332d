import { AppError } from '../../errors/app-error.ts';
import type { Consent } from './consents.ts';
import { isOfWorkloads } from './workload-consents.ts';

/** An operation that cannot be undone. If nobody is asked, the user must name what it destroys: `--allow CODE=NAME`. */
export interface NamedConsent {
  readonly code: string;
  /** The cluster, or some of its nodes. */
  readonly names: readonly string[];
  /** What happens to them, as a noun: `the reset of cluster demo`. */
  readonly deed: string;
  /** Start of the hint. Default: `name the cluster`. */
  readonly advice?: string;
}

/** The flags that confirm the operation without a question. */
export const confirmingFlags = ({ code, names }: NamedConsent): string =>
  `--yes${names.map((name) => ` --allow ${code}=${name}`).join('')}`;

/** Throws `usage` unless the user has given every name. `again`: the command line without the confirming flags. */
export function expectNamed(consent: NamedConsent, allowed: readonly Consent[], again: string): void {
  const { code, names, deed, advice = 'name the cluster' } = consent;
  if (names.every((name) => allowed.some((given) => given.code === code && given.node === name))) return;
  throw new AppError('usage', `--yes alone does not allow ${deed}`, {
    hint: `${advice}: ${again} ${confirmingFlags(consent)}`,
  });
}

/**
 * Throws `usage` if the user has named another cluster, which was probably meant.
 * For commands that take no other consents.
 */
export function refuseOtherNames(
  consent: NamedConsent,
  allowed: readonly Consent[],
  { command, again }: { readonly command: string; readonly again: string },
): void {
  const { code, names } = consent;
  if (
    allowed.every((given) => isOfWorkloads(given) || (given.code === code && names.some((name) => name === given.node)))
  )
    return;
  throw new AppError('usage', `${command} accepts only --allow ${code}=${names.join(', ')}, the cluster of the file`, {
    hint: `run ${again} ${confirmingFlags(consent)}`,
  });
}
