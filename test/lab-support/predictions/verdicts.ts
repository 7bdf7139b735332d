import type { ActionKind } from '../../../src/actions/action.ts';
import { kindOf } from '../../../src/actions/kinds.ts';
import type { View } from '../../../src/facts/snapshot.ts';
import { claimsOf, type Claim, type Performed } from './claims.ts';

/** Everything that is needed to judge a step, also later and without machines. */
export interface Evidence {
  readonly step: string;
  readonly actions: readonly Performed[];
  readonly before: View;
  readonly found: View;
}

export interface Verdict {
  readonly kind: ActionKind;
  /** `ran`: the action predicts nothing that can be seen. `unseen`: there was no look at its result. */
  readonly result: 'confirmed' | 'mismatch' | 'ran' | 'unseen';
  readonly mismatches: readonly string[];
}

/** One verdict for each action. */
export function verdictsOf({ step, actions, before, found }: Evidence): readonly Verdict[] {
  const all = claimsOf(actions, before);
  return actions.map((performed): Verdict => {
    const { kind, action } = performed;
    const claims = all.filter(({ of }) => of === performed);
    const mismatches = claims
      .filter((claim) => isRefuted(claim, found))
      .map(
        ({ about, predicted, answer }) =>
          `${step}: ${kind}: ${kindOf(action).words()}: ${about}: predicted ${predicted}, found ${answer(found)}`,
      );
    if (mismatches.length > 0) return { kind, result: 'mismatch', mismatches };
    if (claims.length === 0) return { kind, result: 'ran', mismatches };
    return { kind, result: claims.every((claim) => isSeen(claim, found)) ? 'confirmed' : 'unseen', mismatches };
  });
}

export function isRefuted(claim: Claim, found: View): boolean {
  return isSeen(claim, found) && claim.answer(found) !== claim.predicted;
}

/** After a complete look, the answer `unknown` is a mismatch too. */
function isSeen({ reads, answer }: Claim, found: View): boolean {
  if ([...reads].some((part) => found[part].state !== 'known')) return false;
  const lacksMembers = found.cluster.state === 'known' && found.cluster.value.etcdMembers.state !== 'known';
  return !(reads.has('cluster') && lacksMembers && answer(found) === 'unknown');
}
