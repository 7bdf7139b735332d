import type { ValidatingWebhook } from 'kubernetes-types/admissionregistration/v1.d.ts';
import { below, groupOf, isMap } from '../../model/api-object.ts';
import { resourceOfKind, type ApiWrite, MANY } from '../writes/api-write.ts';
import type { Named } from '../api/api-lists.ts';
import { selects } from './selectors.ts';
import type { ApiBackend, ApiRule, Labels, Pod, WorkloadFacts } from './workload-facts.ts';
import type { WorkloadIndex } from './workload-index.ts';
import { plainLine } from '../diagnosis/plain-line.ts';

interface ServiceRef {
  readonly namespace: string;
  readonly name: string;
}

/** The published types lack this API. */
export interface ApiServiceJson {
  readonly spec: { readonly group?: string; readonly service?: ServiceRef | null };
}

/**
 * Leaves out what has no pods that kubewright could find: a URL, or a service without a selector.
 * `selectors` has those of the services, by `namespace/name`.
 */
export function parseBackends(
  all: readonly ValidatingWebhook[],
  apis: readonly Named<ApiServiceJson>[],
  selectors: ReadonlyMap<string, Labels>,
): readonly ApiBackend[] {
  const behind = (service: ServiceRef | null | undefined, rest: Omit<ApiBackend, 'namespace' | 'selector'>) => {
    const selector = selectors.get(`${service?.namespace}/${service?.name}`) ?? {};
    const isFound = service !== undefined && service !== null && Object.keys(selector).length > 0;
    return isFound ? [{ ...rest, title: plainLine(rest.title), namespace: service.namespace, selector }] : [];
  };
  const webhooks = all
    .filter(({ failurePolicy, rules = [] }) => failurePolicy !== 'Ignore' && rules.length > 0)
    .flatMap(({ name, clientConfig, rules = [], namespaceSelector = {}, objectSelector = {} }) =>
      behind(clientConfig.service, { title: `the webhook ${name}`, rules, namespaceSelector, objectSelector }),
    );
  const aggregated = apis.flatMap(({ metadata, spec: { group = '', service } }) => {
    // The deletion of a namespace ends only after every API has listed its objects there.
    const rules = [
      { apiGroups: [group], operations: ['*'], resources: ['*/*'] },
      { apiGroups: [''], operations: ['DELETE'], resources: ['namespaces'] },
    ];
    const title = `the aggregated API ${metadata.name}`;
    return behind(service, { title, rules, namespaceSelector: {}, objectSelector: {}, isAggregated: true });
  });
  return [...webhooks, ...aggregated];
}

/** The pods that answer now. */
export const servingPods = ({ namespace, selector }: ApiBackend, index: WorkloadIndex): readonly Pod[] =>
  index
    .selected(namespace, { matchLabels: selector })
    .filter(({ isReady, deleted }) => isReady && deleted === undefined);

const OPERATIONS: Readonly<Record<ApiWrite['verb'], readonly string[]>> = {
  create: ['CREATE'],
  apply: ['CREATE', 'UPDATE'],
  patch: ['UPDATE'],
  delete: ['DELETE'],
  evict: ['CREATE'],
  start: ['CREATE'],
};

/**
 * Whether the write needs an answer of the backend (kubernetes/apiserver, admission/plugin/webhook/predicates).
 * kubewright cannot evaluate `matchConditions`, so it assumes that they hold.
 */
export function intercepts(backend: ApiBackend, write: ApiWrite, { nodes, namespaces }: WorkloadFacts): boolean {
  const { verb, object, body } = write;
  if (!backend.rules.some((rule) => fits(rule, write))) return false;
  const given = verb === 'start' ? below(body, 'spec', 'template', 'metadata') : below(body, 'metadata');
  const live = object.kind === 'Node' ? nodes.find(({ name }) => name === object.name)?.labels : undefined;
  const labels = { ...live, ...(isMap(below(given, 'labels')) && (below(given, 'labels') as Labels)) };
  if (!selects(backend.objectSelector, labels)) return false;
  if (isClusterWide(write) && object.kind !== 'Namespace') return true;
  const own = object.kind === 'Namespace' ? object.name : object.namespace;
  const candidates = own === undefined ? [...namespaces.keys()] : [own];
  return candidates.some((name) =>
    selects(backend.namespaceSelector, namespaces.get(name) ?? { 'kubernetes.io/metadata.name': name }),
  );
}

const isClusterWide = ({ object }: ApiWrite): boolean => object.namespace === undefined && object.name !== MANY;
const has = (words: readonly string[], ...wanted: readonly string[]): boolean =>
  wanted.some((word) => words.includes(word));

function fits({ apiGroups = [], operations = [], resources = [], scope = '*' }: ApiRule, write: ApiWrite): boolean {
  const { verb, object, path } = write;
  const own = path?.split('/').at(-2) ?? resourceOfKind(object.kind);
  const [group, resource] = verb === 'start' ? ['', 'pods'] : [groupOf(object), own];
  const paths = verb === 'evict' ? ['pods/eviction', '*/eviction'] : [resource, '*'];
  return (
    has(apiGroups, '*', group) &&
    has(operations, '*', ...OPERATIONS[verb]) &&
    has(resources, '*/*', `${resource}/*`, ...paths) &&
    has([scope], '*', isClusterWide(write) ? 'Cluster' : 'Namespaced')
  );
}
