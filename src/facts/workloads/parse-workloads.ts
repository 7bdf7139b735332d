import { gunzipSync } from 'node:zlib';
import { DRAINED_ANNOTATION } from '../cluster-facts.ts';
import { amountsOf } from './amounts.ts';
import { parsePod, type MetadataJson, type PodJson } from './parse-pod.ts';
import type {
  Budget,
  LabelSelector,
  Labels,
  NodeTaint,
  NodeTerm,
  Place,
  Volume,
  WorkloadFacts,
} from './workload-facts.ts';
import { listNames, type ListName } from './workloads-script.ts';
import { parseBackends, type ApiServiceJson, type ServiceJson, type WebhooksJson } from './api-backends.ts';

/** About 100,000 pods. */
const MOST_BYTES = 1024 ** 3;
const NEWLINE = 10;

interface NodeJson {
  readonly metadata: MetadataJson;
  readonly spec?: { readonly taints?: readonly NodeTaint[]; readonly unschedulable?: boolean };
  readonly status?: { readonly capacity?: Labels; readonly allocatable?: Labels };
}

interface BudgetJson {
  readonly metadata: MetadataJson;
  readonly spec: { readonly selector?: LabelSelector; readonly unhealthyPodEvictionPolicy?: string };
  readonly status?: Partial<
    Pick<Budget, 'disruptionsAllowed' | 'expectedPods' | 'currentHealthy' | 'desiredHealthy'>
  > & {
    readonly conditions?: readonly { readonly reason: string; readonly message: string }[];
  };
}

interface VolumeJson {
  readonly metadata: MetadataJson;
  readonly spec: {
    readonly claimRef?: { readonly namespace?: string; readonly name?: string };
    readonly local?: { readonly path: string };
    readonly hostPath?: { readonly path: string };
    readonly nodeAffinity?: { readonly required?: { readonly nodeSelectorTerms?: readonly NodeTerm[] } };
  };
}

/** Reads the answer of `WORKLOADS_SCRIPT`. Throws if it is not one. Only one page is kept as JSON at a time. */
export function parseWorkloads(answer: string): WorkloadFacts {
  const pages = pagesOf(gunzipSync(Buffer.from(answer, 'base64'), { maxOutputLength: MOST_BYTES }));
  const list = <Json, T>(name: ListName, parse: (item: Json) => T | readonly T[]): readonly T[] =>
    (pages.get(name) ?? []).flatMap((page) =>
      (JSON.parse(page.toString()) as { readonly items: readonly Json[] }).items.flatMap((item) => parse(item)),
    );
  const missing = listNames.find((name) => !pages.has(name));
  if (missing !== undefined) throw new SyntaxError(`the answer has no ${missing}`);
  return {
    nodes: list('nodes', parseNode),
    pods: list('pods', (pod: PodJson) => parsePod(pod)),
    budgets: list('budgets', parseBudget),
    volumes: list('volumes', parseVolume),
    daemonSets: new Set(
      list(
        'daemonSets',
        ({ metadata }: { readonly metadata: MetadataJson }) => `${metadata.namespace ?? ''}/${metadata.name}`,
      ),
    ),
    namespaces: new Map(
      list('namespaces', ({ metadata }: { readonly metadata: MetadataJson }) => [
        [metadata.name, metadata.labels ?? {}] as const,
      ]),
    ),
    backends: parseBackends(
      [...list('validating', (item: WebhooksJson) => item), ...list('mutating', (item: WebhooksJson) => item)],
      list('apis', (item: ApiServiceJson) => item),
      list('services', (item: ServiceJson) => item),
    ),
  };
}

function pagesOf(lines: Buffer): ReadonlyMap<string, readonly Buffer[]> {
  const pages = new Map<string, Buffer[]>();
  for (let start = 0, end = lines.indexOf(NEWLINE); end >= 0; start = end + 1, end = lines.indexOf(NEWLINE, start)) {
    const line = lines.subarray(start, end);
    const name = line.subarray(0, Math.max(0, line.indexOf(' '))).toString();
    if (!pages.has(name)) pages.set(name, []);
    pages.get(name)?.push(line.subarray(name.length));
  }
  return pages;
}

function parseNode({ metadata, spec = {}, status = {} }: NodeJson): Place {
  return {
    name: metadata.name,
    labels: metadata.labels ?? {},
    taints: spec.taints ?? [],
    isCordoned: spec.unschedulable === true,
    isMarked: (metadata.annotations?.[DRAINED_ANNOTATION] ?? 'cordoned-before') !== 'cordoned-before',
    capacity: amountsOf(status.capacity),
    allocatable: status.allocatable && amountsOf(status.allocatable),
  };
}

function parseBudget({ metadata: { namespace = '', name }, spec, status = {} }: BudgetJson): Budget {
  const { disruptionsAllowed = 0, expectedPods = 0, currentHealthy = 0, desiredHealthy = 0 } = status;
  const evictsUnready = spec.unhealthyPodEvictionPolicy === 'AlwaysAllow';
  const failure = status.conditions?.find(({ reason }) => reason === 'SyncFailed')?.message;
  return {
    namespace,
    name,
    selector: spec.selector,
    evictsUnready,
    disruptionsAllowed,
    expectedPods,
    currentHealthy,
    desiredHealthy,
    failure,
  };
}

function parseVolume({ metadata, spec: { claimRef, local, hostPath, nodeAffinity } }: VolumeJson): readonly Volume[] {
  if (claimRef === undefined) return [];
  return [
    {
      name: metadata.name,
      claim: `${claimRef.namespace ?? ''}/${claimRef.name ?? ''}`,
      path: (local ?? hostPath)?.path,
      nodeTerms: nodeAffinity?.required?.nodeSelectorTerms,
    },
  ];
}
