import { apiPathOf } from '../facts/addon-objects.ts';
import { pathWith } from '../facts/api/api-lists.ts';
import { textOfReplies } from '../facts/api/api-reads.ts';
import { replyWith } from '../facts/api/testing/list-replies.ts';
import { clusterReads } from '../facts/observe/cluster-script.ts';
import { ANONYMOUS_BINDING } from '../facts/probes/cluster-info-access.ts';
import { RESTORE_GATE } from '../facts/restore-gate.ts';
import { addonRecordName, ADDON_LABEL, type AddonRecord } from '../addons/facts/addon-records.ts';
import { RECORD_LABEL, recordName } from '../facts/node-record.ts';
import { DNS_SERVICE } from '../facts/kubeadm-addons.ts';
import type { ClusterFacts, EtcdMemberFact, NodeFact, WorkloadFact } from '../facts/cluster-facts.ts';
import { objectName } from '../model/part-lists.ts';
import { watchedObjects } from '../parts/lists-of.ts';
import type { ApiCall, ApiReply } from '../shell/api-call.ts';
import { podOfAgent } from './sim-agents.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';

/** Sections of `clusterScript` without which an answer is useless. */
const NEEDED = [
  'version',
  'uid',
  'nodes',
  'system',
  'public',
  'slices',
  'workloads',
  'pods',
  'tokens',
  'records',
  'members',
] as const;

/** The answer to `clusterScript` or `etcdScript` from a control plane that sees these facts. */
export function encodeClusterScript(facts: ClusterFacts, more: Readonly<Record<string, string>> = {}): string {
  const { bootstrapTokens, etcdMembers: members } = facts;
  const tokens = bootstrapTokens.map(({ id, description }) => `${base64(id)}|${base64(description)}\n`).join('');
  const sections = { ...more, tokens, ...etcd(members.state === 'known' ? members.value : []) };
  // A section without an exit code was not read. The simulation lacks kubeadm's roles, which would count as deleted.
  const unread = facts.objects === undefined ? ['ties', 'addons'] : ['ties'];
  return answer(sections, new Map(members.state === 'known' ? [] : [['members', members.why]]), unread);
}

/** The same with the sections from the API, in one answer for `parseCluster`. */
export function encodeCluster(facts: ClusterFacts): string {
  const replyTo = clusterReplies(facts);
  const sections = clusterReads(watchedObjects()).flatMap((read) => {
    if ('paths' in read) {
      const section = textOfReplies(
        read,
        read.paths.map((path) => replyTo({ path })),
      );
      return 'text' in section ? [[read.name, section.text] as const] : [];
    }
    const { status, text } = replyTo({ path: pathWith(read.list.path, read.list) });
    const { items } = (status === 200 ? JSON.parse(text) : {}) as { readonly items?: readonly never[] };
    return items === undefined ? [] : [[read.name, read.print(items.flatMap(read.list.keep))] as const];
  });
  return encodeClusterScript(facts, Object.fromEntries(sections));
}

/** The API server of a control plane that sees these facts. */
export function clusterReplies(facts: ClusterFacts): (call: ApiCall) => ApiReply {
  let objects: ReadonlyMap<string, object | null | undefined> | undefined;
  return ({ path }) => {
    const [pathname = '', query = ''] = path.split('?');
    const items = listAt(pathname, decodeURIComponent(query), facts);
    if (items !== undefined) return replyWith({ items });
    if (pathname === '/version') return replyWith({ gitVersion: facts.version });
    objects ??= objectsOf(facts);
    return replyWith(objects.get(pathname) ?? undefined);
  };
}

function listAt(path: string, query: string, facts: ClusterFacts): readonly object[] | undefined {
  const [, namespace, kind] = /^\/apis\/apps\/v1(?:\/namespaces\/([^/]+))?\/(\w+)s$/.exec(path) ?? [];
  if (kind !== undefined)
    return Object.entries(facts.workloads).flatMap(([full, value]) => {
      const [within, of] = full.toLowerCase().split('/');
      return of === kind && (namespace ?? within) === within ? [workload(full, value)] : [];
    });
  if (path.endsWith('/configmaps'))
    return query.includes(ADDON_LABEL) ? addonRecords(facts) : nodeRecords(facts, query);
  switch (path) {
    case '/api/v1/nodes':
      return Object.values(facts.nodes).map(node);
    case '/api/v1/namespaces':
      return [{ metadata: { name: 'kube-system', uid: facts.uid } }];
    case '/api/v1/namespaces/kube-system/pods':
      return Object.entries(facts.workloads).flatMap(([name, { podNodes }]) => podNodes.flatMap((on) => pod(name, on)));
    case '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices':
      return [{ endpoints: facts.apiEndpoints.map((address) => ({ addresses: [address] })) }];
    case '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies':
      return facts.hasRestoreGate === true ? [{ metadata: { name: RESTORE_GATE } }] : [];
    default:
      return undefined;
  }
}

/** Single objects by their paths. */
function objectsOf(facts: ClusterFacts): ReadonlyMap<string, object | null | undefined> {
  const ofParts = watchedObjects().objects.map((ref) => [apiPathOf(ref), facts.objects?.[objectName(ref)]] as const);
  const binding = { kind: 'RoleBinding', metadata: { namespace: 'kube-public', name: ANONYMOUS_BINDING } };
  const bindings = facts.isClusterInfoPrivate === true ? [] : [binding];
  const at = (apiVersion: string) => (object: NamedJson) =>
    [apiPathOf({ apiVersion, kind: object.kind, ...object.metadata }), object] as const;
  return new Map<string, object | null | undefined>([
    ...[...configMaps(facts), ...agentConfigs(facts), ...services(facts)].map(at('v1')),
    ...bindings.map(at('rbac.authorization.k8s.io/v1')),
    ...tigeraStatuses(facts).map(at('operator.tigera.io/v1')),
    // The simulation has the ConfigMaps of parts twice. These are whole.
    ...ofParts,
  ]);
}

interface NamedJson {
  readonly kind: string;
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

function agentConfigs({ plugin }: ClusterFacts): readonly NamedJson[] {
  const map = (name: string, data: object) => ({
    kind: 'ConfigMap',
    metadata: { namespace: 'kube-system', name },
    data,
  });
  const Corefile = '.:53 {\n    forward . /etc/resolv.conf\n}\n';
  return [
    ...(plugin?.startsPodsEarly === true ? [map('calico-config', { cni_network_config: '{}' })] : []),
    ...(plugin?.cacheUsesResolver === true ? [map('nodelocaldns', { Corefile })] : []),
  ];
}

function tigeraStatuses({ plugin }: ClusterFacts): readonly NamedJson[] {
  const degraded = { type: 'Degraded', status: 'True', reason: 'InvalidConfigurationError' };
  const conditions = (plugin?.complaints ?? []).map((message) => ({ ...degraded, message }));
  const status = { kind: 'TigeraStatus', metadata: { name: 'calico' }, status: { conditions } };
  return conditions.length === 0 ? [] : [status];
}

function nodeRecords({ nodes }: ClusterFacts, query: string): readonly object[] | undefined {
  if (!query.includes(RECORD_LABEL.key)) return undefined;
  return Object.values(nodes).flatMap(({ name, record }) => {
    const data = record && { labels: record.labels.join(','), taints: record.taints.join(',') };
    return data === undefined ? [] : [{ metadata: { name: recordName(name) }, data }];
  });
}

const addonRecords = ({ addonRecords: all = {} }: ClusterFacts): readonly object[] =>
  Object.entries(all).map(([name, record]) => addonRecord(name, record));

function addonRecord(name: string, { about, digest }: AddonRecord): object {
  return {
    metadata: { name: addonRecordName(name), labels: { [ADDON_LABEL]: name } },
    data: { about: JSON.stringify(about), digest },
  };
}

/** The answer to `liveAddonsScript`. */
export const encodeLiveAddons = (): string => answer({ objects: '' }, new Map());

/** The answer of a machine without a ready API server. */
export function encodeNoCluster(why: string): string {
  return answer({}, new Map(NEEDED.map((name) => [name, why])));
}

function answer(
  sections: Readonly<Record<string, string>>,
  failing: ReadonlyMap<string, string>,
  unread: readonly string[] = [],
): string {
  const names = [...new Set([...Object.keys(sections), ...failing.keys()])];
  const of = (name: string): readonly (readonly [string, string])[] => {
    const why = failing.get(name);
    const text = why === undefined ? (sections[name] ?? '') : '';
    return [
      [name, base64(text)],
      [`${name}.exit`, base64(why === undefined ? '0\n' : '1\n')],
      [`${name}.error`, base64(why ?? '')],
    ];
  };
  return JSON.stringify(Object.fromEntries([...names.flatMap(of), ...unread.map((name) => [`${name}.exit`, ''])]));
}

function node({
  name,
  isReady,
  isCordoned,
  finalizers,
  pressures = [],
  isControlPlane,
  internalIPs,
  otherAddresses = [],
  labels,
  annotations,
  taints,
  podCIDR,
  kubeletVersion,
}: NodeFact): object {
  return {
    metadata: {
      name,
      labels: { ...labels, ...(isControlPlane && { [CONTROL_PLANE_LABEL]: '' }) },
      annotations,
      finalizers,
    },
    spec: { podCIDR, taints, unschedulable: isCordoned },
    status: {
      conditions: [
        { type: 'Ready', status: isReady ? 'True' : 'Unknown' },
        ...pressures.map((type) => ({ type, status: 'True' })),
      ],
      addresses: [
        ...internalIPs.map((address) => ({ type: 'InternalIP', address })),
        ...otherAddresses.map((address) => ({ type: 'ExternalIP', address })),
      ],
      nodeInfo: { kubeletVersion },
    },
  };
}

function configMaps({ configMaps: all }: ClusterFacts): readonly NamedJson[] {
  return Object.entries(all).map(([full, data]) => ({ kind: 'ConfigMap', metadata: metadataOf(full), data }));
}

function services({ services: all = [DNS_SERVICE], dnsAddress }: ClusterFacts): readonly NamedJson[] {
  return all.map((full) => ({ kind: 'Service', metadata: metadataOf(full), spec: { clusterIP: dnsAddress } }));
}

function metadataOf(full: string): NamedJson['metadata'] {
  const [namespace = '', name = ''] = full.split('/');
  return { namespace, name };
}

function workload(
  full: string,
  {
    annotations,
    desired,
    ready,
    isRolledOut,
    outdated,
    images: [image] = [],
    proxyVariables = [],
    agent,
  }: WorkloadFact,
): object {
  const [namespace, kind, name] = full.split('/');
  const updated = isRolledOut ? desired : desired - (outdated ?? -1);
  const status =
    kind === 'DaemonSet'
      ? { desiredNumberScheduled: desired, numberReady: ready, updatedNumberScheduled: updated }
      : { replicas: desired, readyReplicas: ready, updatedReplicas: updated };
  const containers = [{ image, env: proxyVariables.map((variable) => ({ name: variable })) }];
  const template = { spec: agent === undefined ? { containers } : podOfAgent(agent) };
  const ownerReferences = agent?.isOperated && [{ apiVersion: 'operator.tigera.io/v1' }];
  return {
    kind,
    metadata: { namespace, name, annotations, generation: 1, ownerReferences },
    spec: { replicas: desired, template },
    status: { ...status, observedGeneration: 1 },
  };
}

/** A look lists only the pods of kube-system. Those of a Deployment belong to a ReplicaSet that is named after it. */
function pod(full: string, nodeName: string): readonly object[] {
  const [namespace, kind, name] = full.split('/');
  const owner = kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-1` } : { kind, name };
  const metadata = { name: `${name}-${nodeName}`, ownerReferences: [owner] };
  return namespace === 'kube-system' ? [{ metadata, spec: { nodeName } }] : [];
}

/** Members with ids as etcd prints them. These 64 bit numbers are too large for `JSON.stringify`. */
function etcd(members: readonly EtcdMemberFact[]): Readonly<Record<string, string>> {
  const decimal = ({ id }: EtcdMemberFact): string => BigInt(`0x${id}`).toString();
  const list = members.map((member) => {
    const { name, peerURLs, clientURLs, isLearner } = member;
    return `{"ID":${decimal(member)},${JSON.stringify({ name, peerURLs, clientURLs, isLearner }).slice(1)}`;
  });
  const endpoints = members.flatMap(({ clientURLs, isHealthy }) =>
    clientURLs.map((endpoint) => ({ endpoint, health: isHealthy })),
  );
  const leader = members.find(({ isLeader }) => isLeader);
  const statuses = members.map((member) => {
    const { database, alarms = [] } = member;
    const sizes = database && {
      dbSize: database.sizeBytes,
      dbSizeInUse: database.usedBytes,
      dbSizeQuota: database.quotaBytes,
    };
    const rest = JSON.stringify({
      ...sizes,
      downgradeInfo: { enabled: member.isDowngrading },
      errors: alarms.map((alarm) => `memberID:${decimal(member)} alarm:${alarm} `),
    }).slice(1);
    return (
      `{"Status":{"header":{"member_id":${decimal(member)}},` +
      `${leader === undefined ? '' : `"leader":${decimal(leader)},`}${rest}}`
    );
  });
  return {
    members: `{"members":[${list.join(',')}]}`,
    health: JSON.stringify(endpoints),
    status: `[${statuses.join(',')}]`,
  };
}
