import { lossLists } from '../../facts/upgrade/rollback-losses.ts';
import type { ApiAddition } from '../../model/api-addition.ts';
import { known, type Fact } from '../../plan/fact.ts';
import { ApiReader } from '../fleet/api-reader.ts';
import type { ApiHost } from '../fleet/api-servers.ts';
import { unseenFact } from './unseen-fact.ts';

/** For all pods. */
const TIMEOUT_MS = 600_000;

/** One line for each object or field that uses these additions to the API. */
export async function readLosses(
  host: ApiHost,
  additions: readonly ApiAddition[],
  signal: AbortSignal,
): Promise<Fact<readonly string[]>> {
  using reader = new ApiReader(host, { topic: { id: 'rollback-losses' }, signal, timeoutMs: TIMEOUT_MS });
  try {
    const lines = await Promise.all(lossLists(additions).map((list) => reader.list(list)));
    return known([...new Set(lines.flat())]);
  } catch (error) {
    return unseenFact(error, signal);
  }
}
