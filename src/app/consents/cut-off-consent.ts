import { nameRanges } from '../../util/name-ranges.ts';
import type { OnProgress } from '../../util/progress.ts';
import { cutOffWord } from './allow.ts';
import { allowFlags } from './consent-words.ts';
import { allowedIn, type Consent, type Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

const CUT_OFF: Consent = { code: cutOffWord.code };

interface CutOff {
  /** Workers that others have joined. */
  readonly workers: readonly string[];
  /** What they cannot follow. None: nothing is cut off. */
  readonly reasons: readonly string[];
  /** The safe way, and what the flag is for. */
  readonly advice: string;
}

/** Names the workers. Returns the consents that a run needs, and rejects a run without them. */
export function checkCutOff(
  { workers, reasons, advice }: CutOff,
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): readonly Consent[] {
  if (workers.length === 0 || reasons.length === 0) return [];
  const given = new Set(allowedIn(purpose).flatMap(({ code, node }) => (code === CUT_OFF.code ? [node] : [])));
  const isAllowed = given.has(undefined) || workers.every((name) => given.has(name));
  const what = `this change cuts off ${nameRanges(workers)}, which others have joined`;
  const flag = allowFlags(CUT_OFF);
  if (purpose.kind === 'run' && !isAllowed)
    requireFlags(purpose, {
      what,
      details: reasons,
      consents: [CUT_OFF],
      hint: `${advice}, add ${flag}`,
      hasSaferWay: true,
    });
  else for (const line of [isAllowed ? what : `${what}; the run needs ${flag}`, ...reasons]) onProgress(line);
  return [CUT_OFF];
}
