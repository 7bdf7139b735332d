import { allowing, orAllowing } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import { allowFlags, distinctConsents, wordsOfConsent } from './consent-words.ts';
import type { OnProgress } from '../../util/progress.ts';
import { allowedIn, type Consent, type MissingConsent, type Purpose } from './consents.ts';

export interface Objection {
  readonly consent: Consent;
  readonly what: string;
  readonly details?: readonly string[];
  /** The better way, and what the flag is for. */
  readonly advice: string;
  /** Whether a flag with the same code permits it. Default: if it has the same name. */
  readonly isCoveredBy?: (given: Consent) => boolean;
}

/** Rejects a run without the consent. Otherwise reports the objection. */
export function raise(
  { consent, what, details = [], advice, isCoveredBy = ({ node }) => node === consent.node }: Objection,
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): void {
  const flag = allowFlags(consent);
  const isAllowed = allowedIn(purpose).some((given) => given.code === consent.code && isCoveredBy(given));
  if (purpose.kind === 'run' && !isAllowed)
    requireFlags(purpose, { what, details, consents: [consent], hint: `${advice}, add ${flag}`, hasSaferWay: true });
  else for (const line of [isAllowed ? what : `${what}; apply needs ${flag}`, ...details]) onProgress(line);
}

/**
 * Rejects a run that lacks these flags. Within `withOneRefusal`, planning continues first,
 * so that the user gets all flags at once.
 */
export function requireFlags(purpose: Purpose, missing: MissingConsent): void {
  if (purpose.kind !== 'run' || purpose.missing === undefined) throw refusalOf(missing, []);
  purpose.missing.push(missing);
}

/** Throws `refused` if flags are missing so far. Call it before work that takes minutes. */
export function refuseMissingFlags(purpose: Purpose): void {
  const [first, ...others] = (purpose.kind === 'run' && purpose.missing) || [];
  if (first !== undefined) throw refusalOf(first, others);
}

/** Plans, and throws one `refused` with every flag that the run lacks. That error replaces any later one. */
export async function withOneRefusal<T>(given: Purpose, plan: (purpose: Purpose) => Promise<T>): Promise<T> {
  const purpose: Purpose = given.kind === 'run' ? { ...given, missing: [] } : given;
  const planned = await plan(purpose).catch((error: unknown) => {
    if (error instanceof AppError && error.code !== 'interrupted') refuseMissingFlags(purpose);
    throw error;
  });
  refuseMissingFlags(purpose);
  return planned;
}

function refusalOf(first: MissingConsent, later: readonly MissingConsent[]): AppError {
  // An upgrade over several minor versions may plan twice.
  const all = [...new Map([first, ...later].map((each) => [each.what, each])).values()];
  const answer = all.find((each) => each.answer !== undefined)?.answer;
  const consents = distinctConsents(all.flatMap((each) => each.consents));
  const [safer, flags] = [all.find(({ hasSaferWay }) => hasSaferWay), allowFlags(...consents)];
  const ofAll = safer === undefined ? `to continue, add ${flags}` : `${safer.hint}. To permit everything, add ${flags}`;
  const advised = all.length === 1 ? all[0] : safer;
  return new AppError('refused', `${all.map(({ what }) => what).join(', and ')}`, {
    changed: 'nothing',
    // A hint may have the condition under which its flag is safe.
    details: all.flatMap((each) => [...(each.details ?? []), ...(each === advised ? [] : [each.hint])]),
    hint: all.length === 1 ? first.hint : ofAll,
    ...(safer === undefined ? allowing : orAllowing)(consents.map(wordsOfConsent)),
    ...(answer !== undefined && { answer }),
  });
}
