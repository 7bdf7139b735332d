import { askNode } from '../../../app/fleet/ask-node.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { Question } from '../../../facts/question.ts';
import { clusterAccess } from '../facts/cluster-access.ts';
import type { ClusterView } from '../facts/cluster-view.ts';
import { discoverScript } from '../facts/discover-script.ts';
import { inspectRequest, type InspectRequest } from '../facts/inspect-request.ts';
import { inspectScript } from '../facts/inspect-script.ts';
import type { AuditFacts } from '../facts/audit-facts.ts';
import { parseDiscovered, type Discovered } from '../facts/parse-discovered.ts';
import { parseInspected } from '../facts/parse-inspected.ts';
import type { Host } from '../../../hosts/host.ts';
import { known, unknown, type Fact } from '../../../plan/fact.ts';
import { unseenFact } from '../../../app/look/unseen-fact.ts';
import { readClusterView } from './read-cluster-view.ts';

const LOOK_TIMEOUT_MS = 20_000;

const discoveryQuestion = (): Question<Discovered> => ({
  id: 'audit-discovery',
  script: discoverScript(),
  parse: parseDiscovered,
  timeoutMs: LOOK_TIMEOUT_MS,
});

const filesQuestion = (request: InspectRequest): Question<ReturnType<typeof parseInspected>> => ({
  id: 'audit-files',
  script: inspectScript(request),
  parse: (answer) => parseInspected(answer, request),
  timeoutMs: LOOK_TIMEOUT_MS,
});

/** Everything that was seen of one machine. */
export interface Looked {
  readonly host: Host;
  readonly found: Fact<Discovered>;
  readonly facts: Fact<AuditFacts>;
}

/** First round trip: the identity of the machine and its running processes. */
export function discoverMachine(host: Host, signal: AbortSignal): Promise<Fact<Discovered>> {
  return factOf(host, signal, () => askNode(host, discoveryQuestion(), signal));
}

/** Second round trip: the files that those processes use. */
export async function inspectMachine(
  host: Host,
  found: Fact<Discovered>,
  signal: AbortSignal,
): Promise<Fact<AuditFacts>> {
  if (found.state !== 'known') return found;
  const request = inspectRequest(found.value);
  return factOf(host, signal, async () => ({
    ...found.value,
    ...(await askNode(host, filesQuestion(request), signal)),
  }));
}

/** Reads the cluster through this machine's own API server. Undefined if none runs. */
export async function readClusterThrough(
  host: Host,
  found: Discovered,
  signal: AbortSignal,
): Promise<Fact<ClusterView> | undefined> {
  const access = clusterAccess(found);
  if (access === undefined) return undefined;
  const { name } = host.target;
  const answer = await factOf(host, signal, () => readClusterView(host, access, name, signal));
  return answer.state === 'known' ? answer.value : answer;
}

/** An answer that cannot be read is a fact about the machine, not a defect of kubewright. */
export async function factOf<T>(host: Host, signal: AbortSignal, look: () => Promise<T>): Promise<Fact<T>> {
  try {
    return known(await look());
  } catch (error) {
    if (signal.aborted) throw error;
    if (!(error instanceof AppError))
      return unknown(
        `the answer of ${host.target.name} is invalid: ${error instanceof Error ? error.message : String(error)}`,
      );
    return unseenFact(error, signal);
  }
}
