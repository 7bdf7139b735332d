import type { Node, NodeCondition, NodeSystemInfo } from 'kubernetes-types/core/v1.d.ts';
import { PROVIDED_ADDRESSES } from '../../model/cloud-provider.ts';
import { canonicalIPv6 } from '../../model/ipv6.ts';
import { parseReported, reportedIn } from '../../model/reported.ts';
import { itemsIn, itemsRead, type ApiRead } from '../api/api-reads.ts';
import { NO_NETWORK, NODE_PRESSURES, type ClusterFacts, type NodeFact } from '../cluster-facts.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { withServingRequests } from '../serving-requests.ts';
import { parseEtcdMembers } from './etcd-members.ts';
import type { Named } from '../api/api-lists.ts';

/** The facts that every look at a cluster reads. */
export type ClusterOverview = Pick<ClusterFacts, 'version' | 'nodes' | 'apiEndpoints' | 'etcdMembers'>;

export const NODES_PATH = '/api/v1/nodes';
const ENDPOINTS_PATH =
  '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Dkubernetes';
export const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';

type NodeJson = Named<Node>;
interface StatusFields {
  readonly 'f:status'?: { readonly 'f:conditions'?: Readonly<Record<string, { readonly 'f:status'?: object }>> };
}
export interface SliceJson {
  readonly endpoints?: readonly {
    readonly addresses: readonly string[];
    readonly conditions?: { readonly ready?: boolean };
  }[];
}

/** `etcdMemberSections` asks for the rest of the overview. */
export const OVERVIEW_READS: readonly ApiRead[] = [
  { name: 'version', form: 'object', paths: ['/version'] },
  itemsRead('nodes', { path: NODES_PATH }, trimNode),
  { name: 'slices', form: 'object', paths: [ENDPOINTS_PATH] },
];

/** Images and managed fields are most of a Node. */
function trimNode({ metadata, spec, status }: NodeJson): object {
  const { conditions, addresses, nodeInfo } = status ?? {};
  const needsManagers = conditions?.some((each) => each.type === 'NetworkUnavailable' && each.status === 'True');
  return {
    metadata: needsManagers === true ? metadata : { ...metadata, managedFields: undefined },
    spec,
    status: { conditions, addresses, nodeInfo },
  };
}

/** Throws if the answers do not have the form of API objects. */
export function parseOverview(sections: ReadonlyMap<string, string>): ClusterOverview {
  const json = <T>(name: string): T => JSON.parse(sections.get(name) ?? '') as T;
  return {
    version: json<{ gitVersion: string }>('version').gitVersion,
    nodes: withServingRequests(
      Object.fromEntries(itemsIn<NodeJson>(sections, 'nodes').map(entryOf)),
      (sections.get('requests.exit')?.trim() ?? '0') === '0' ? sections.get('requests') : undefined,
    ),
    apiEndpoints: (json<{ items?: readonly SliceJson[] }>('slices').items ?? []).flatMap(readyAddresses).sort(),
    etcdMembers: parseEtcdMembers(sections),
  };
}

/** Throws for a name that no API server accepts, because the whole answer is then not trustworthy. */
function entryOf(node: NodeJson): readonly [name: string, fact: NodeFact] {
  if (parseReported('node-name', node.metadata.name) === undefined)
    throw new Error('it lists a node whose name is not a node name');
  return [node.metadata.name, nodeFact(node)];
}

/** A qualified name. A kubelet can add any number of them to its Node. */
const FINALIZER = /^[\w./-]{1,317}$/;
const MOST_FINALIZERS = 10;
const NO_INFO: Partial<NodeSystemInfo> = {};

function nodeFact(node: NodeJson): NodeFact {
  const { spec = {}, status = {} } = node;
  const labels = node.metadata.labels ?? {};
  const finalizers = (node.metadata.finalizers ?? []).filter((name) => FINALIZER.test(name)).slice(0, MOST_FINALIZERS);
  const { kubeletVersion, containerRuntimeVersion: runtimeVersion } = status.nodeInfo ?? NO_INFO;
  return {
    name: node.metadata.name,
    ...conditionsOf(status.conditions ?? []),
    ...networkUnavailableOf(node),
    ...(wasNeverReady(node) && { wasNeverReady: true }),
    ...(spec.unschedulable === true && { isCordoned: true }),
    isControlPlane: CONTROL_PLANE_LABEL in labels,
    ...addressFacts(node),
    labels,
    annotations: node.metadata.annotations ?? {},
    taints: (spec.taints ?? []).map(({ key, value, effect }) => ({ key, value: value ?? '', effect })),
    ...(finalizers.length > 0 && { finalizers }),
    podCIDR: spec.podCIDR ?? '',
    kubeletVersion: kubeletVersion ?? '',
    ...(runtimeVersion !== undefined && { runtimeVersion }),
  };
}

/** A kubelet can write any number of addresses into its Node. */
const MOST_ADDRESSES = 32;

/** Each kubelet writes its own addresses. A wrong one counts only against that node. */
function addressFacts({
  metadata,
  status: { addresses = [] } = {},
}: NodeJson): Pick<NodeFact, 'internalIPs' | 'otherAddresses' | 'hasWrongAddress'> {
  const ofType = (wanted: string): readonly string[] =>
    addresses.flatMap(({ type, address }) => (type === wanted ? [address] : []));
  const all = addresses.map(({ address }) => address);
  const provided = (metadata.annotations?.[PROVIDED_ADDRESSES] ?? '')
    .split(',')
    .filter((address) => all.includes(address));
  const own = provided.some((address) => ofType('ExternalIP').includes(address)) ? provided : ofType('InternalIP');
  const internalIPs = reportedIn('address', own);
  const others = [...new Set(all)].filter((address) => address !== metadata.name && !own.includes(address));
  const otherAddresses = others
    .slice(0, MOST_ADDRESSES)
    .map((address) => canonicalIPv6(String(address)))
    .flatMap((address) => parseReported('address', address) ?? parseReported('node-name', address) ?? []);
  return {
    internalIPs,
    ...(otherAddresses.length > 0 && { otherAddresses }),
    ...(internalIPs.length < own.length && { hasWrongAddress: true }),
  };
}

/** The kubelet dates the condition, and the API server dates the object. Preflight lets their clocks differ by 30 s. */
const REGISTRATION_MS = 60_000;

function wasNeverReady({ metadata, status }: NodeJson): boolean {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return (
    ready?.status === 'False' &&
    Date.parse(ready.lastTransitionTime ?? '') - Date.parse(metadata.creationTimestamp ?? '') < REGISTRATION_MS
  );
}

function conditionsOf(
  conditions: readonly NodeCondition[],
): Pick<NodeFact, 'isReady' | 'isSilent' | 'lacksNetwork' | 'pressures'> {
  const { status: ready, message = '' } = conditions.find(({ type }) => type === 'Ready') ?? {};
  const pressures = NODE_PRESSURES.filter((pressure) =>
    conditions.some(({ type, status }) => type === pressure && status === 'True'),
  );
  return {
    isReady: ready === 'True',
    ...(ready === 'Unknown' && { isSilent: true }),
    ...(ready === 'False' && message.includes(NO_NETWORK) && { lacksNetwork: true }),
    ...(pressures.length > 0 && { pressures }),
  };
}

/** Network plugins and cloud controllers set this condition. It stays when they are removed. */
function networkUnavailableOf({ metadata, status }: NodeJson): Pick<NodeFact, 'networkUnavailable'> {
  const condition = status?.conditions?.find(({ type }) => type === 'NetworkUnavailable');
  if (condition?.status !== 'True') return {};
  const { manager } =
    metadata.managedFields?.find(
      ({ fieldsV1 }: { readonly fieldsV1?: StatusFields }) =>
        fieldsV1?.['f:status']?.['f:conditions']?.['k:{"type":"NetworkUnavailable"}']?.['f:status'],
    ) ?? {};
  const { reason, message, lastTransitionTime: since } = condition;
  const words = Object.entries({ 'set by': manager, reason, message, since }).flatMap(([label, text]) =>
    text ? `${label} ${JSON.stringify(text)}` : [],
  );
  return words.length === 0 ? {} : { networkUnavailable: plainLine(words.join(', ')) };
}

function readyAddresses(slice: SliceJson): readonly string[] {
  return (slice.endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false)
    .flatMap(({ addresses }) => reportedIn('address', addresses));
}
