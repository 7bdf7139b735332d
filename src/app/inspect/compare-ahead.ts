import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import type { Diagnosis } from '../damage/diagnose-damage.ts';
import type { Outside } from './verify-from-outside.ts';
import type { PodsRequest, VerifyRequest } from './verify-request.ts';

interface Comparison extends AsyncDisposable {
  readonly driftIn: (diagnosis: Diagnosis & { readonly look: Outside }) => Promise<VerifyInput['drift']>;
}

/** Compares the first look with the file while its damages are diagnosed, because most clusters have none. */
export function compareAhead(
  first: Outside,
  compare: VerifyRequest['compare'],
  { fleet, signal }: PodsRequest,
): Comparison {
  const driftOf = async ({ snapshot }: Outside, stop: AbortSignal): Promise<VerifyInput['drift']> =>
    snapshot.cluster.state === 'known' ? compare?.({ snapshot, fleet, signal: stop }) : undefined;
  const needless = new AbortController();
  const ahead = driftOf(first, AbortSignal.any([signal, needless.signal]));
  // The error is thrown where the answer is awaited.
  const ended = ahead.catch(() => undefined);
  return {
    driftIn: async ({ look, damages }) => {
      if (damages.length === 0 && look === first) return ahead;
      needless.abort();
      // A damage has its own finding, with the repair.
      return damages.length === 0 ? driftOf(look, signal) : undefined;
    },
    [Symbol.asyncDispose]: async () => {
      needless.abort();
      await ended;
    },
  };
}
