import pLimit from 'p-limit';
import { AppError } from '../../errors/app-error.ts';
import {
  hasViolations,
  levelTrial,
  NAMESPACES_WITHOUT_LEVEL,
  podOwnersIn,
  verdictOf,
  type NamespaceVerdict,
} from '../../facts/workloads/pod-security.ts';
import type { PodSecurityStandard } from '../../model/cluster.ts';
import { ApiReader } from '../fleet/api-reader.ts';
import type { ApiHost } from '../fleet/api-servers.ts';

/** The API server takes up to a second for each namespace. */
const TIMEOUT_MS = 600_000;
const ANSWER_MS = 8000;
const AT_ONCE = 4;

/** Lets the API server judge the pods of each namespace that has no level of its own. Changes nothing. */
export async function tryPodSecurity(
  host: ApiHost,
  { level, exempt }: { readonly level: PodSecurityStandard; readonly exempt: readonly string[] },
  signal: AbortSignal,
): Promise<readonly NamespaceVerdict[]> {
  using reader = new ApiReader(host, { topic: { id: 'pod-security' }, signal, timeoutMs: TIMEOUT_MS });
  const namespaces = (await reader.list(NAMESPACES_WITHOUT_LEVEL)).filter((name) => !exempt.includes(name));
  return await pLimit(AT_ONCE).map(namespaces, async (namespace) => {
    const reply = await reader.send(levelTrial(namespace, level), ANSWER_MS);
    const owners = hasViolations(reply) ? await reader.list(podOwnersIn(namespace)).catch(noOwners) : [];
    return verdictOf(namespace, reply, new Map(owners));
  });
}

/** The verdict then names pods instead of workloads. */
function noOwners(error: unknown): readonly never[] {
  if (!(error instanceof AppError) || error.code !== 'remote-failed') throw error;
  return [];
}
