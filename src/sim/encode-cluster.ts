import { KUBELET_ADDRESSES } from '../facts/kubelet-addresses.ts';
import { RESTORE_GATE } from '../facts/restore-gate.ts';
import { addonRecordName, ADDON_LABEL, type AddonRecord } from '../addons/facts/addon-records.ts';
import { encodePage } from '../facts/api/testing/encode-lists.ts';
import { DEPARTED_NODES } from '../facts/departed-nodes.ts';
import { recordName } from '../facts/node-record.ts';
import { DNS_SERVICE } from '../facts/kubeadm-addons.ts';
import type { ClusterFacts, EtcdMemberFact, NodeFact, WorkloadFact } from '../facts/cluster-facts.ts';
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

/** The answer to `clusterScript` from a control plane that sees these facts. `parseCluster` reads it. */
export function encodeCluster(facts: ClusterFacts): string {
  const sections: Readonly<Record<string, string>> = {
    version: JSON.stringify({ gitVersion: facts.version }),
    uid: facts.uid,
    nodes: JSON.stringify({ items: Object.values(facts.nodes).map(node) }),
    system: JSON.stringify({ items: [...configMaps(facts, 'kube-system'), ...services(facts)] }),
    departed: JSON.stringify({
      items: [DEPARTED_NODES, KUBELET_ADDRESSES].flatMap(({ namespace, name }) => configMaps(facts, namespace, name)),
    }),
    public: JSON.stringify({ items: configMaps(facts, 'kube-public') }),
    gate: facts.hasRestoreGate === true ? RESTORE_GATE : '',
    anonymous: JSON.stringify({ items: facts.isClusterInfoPrivate === true ? [] : [{ kind: 'RoleBinding' }] }),
    slices: JSON.stringify({ items: [{ endpoints: facts.apiEndpoints.map((address) => ({ addresses: [address] })) }] }),
    workloads: JSON.stringify({ items: Object.entries(facts.workloads).map(([name, value]) => workload(name, value)) }),
    plugin: ['404 page not found', ...(facts.plugin?.complaints ?? []).map(tigeraStatus), ...agentConfigs(facts)].join(
      '\n',
    ),
    ...addons(facts),
    'addon-records': JSON.stringify({
      items: Object.entries(facts.addonRecords ?? {}).map(([name, record]) => addonRecord(name, record)),
    }),
    pods: JSON.stringify({
      items: Object.entries(facts.workloads).flatMap(([name, { podNodes }]) => podNodes.flatMap((on) => pod(name, on))),
    }),
    tokens: facts.bootstrapTokens.map(({ id, description }) => `${base64(id)}|${base64(description)}\n`).join(''),
    records: JSON.stringify({
      items: Object.values(facts.nodes).flatMap(({ name, record }) =>
        record === undefined
          ? []
          : [
              {
                metadata: { name: recordName(name) },
                data: { labels: record.labels.join(','), taints: record.taints.join(',') },
              },
            ],
      ),
    }),
    ...etcd(facts.etcdMembers.state === 'known' ? facts.etcdMembers.value : []),
  };
  const failing =
    facts.etcdMembers.state === 'known' ? new Map<string, string>() : new Map([['members', facts.etcdMembers.why]]);
  return answer(sections, failing);
}

function agentConfigs({ plugin }: ClusterFacts): readonly string[] {
  const map = { kind: 'ConfigMap', metadata: { name: 'calico-config' }, data: { cni_network_config: '{}' } };
  const data = { Corefile: '.:53 {\n    forward . /etc/resolv.conf\n}\n' };
  return [
    ...(plugin?.startsPodsEarly === true ? [map] : []),
    ...(plugin?.cacheUsesResolver === true ? [{ kind: 'ConfigMap', metadata: { name: 'nodelocaldns' }, data }] : []),
  ].map((each) => JSON.stringify(each));
}

function tigeraStatus(message: string): string {
  const conditions = [{ type: 'Degraded', status: 'True', reason: 'InvalidConfigurationError', message }];
  return JSON.stringify({ kind: 'TigeraStatus', status: { conditions } });
}

function addonRecord(name: string, { about, digest }: AddonRecord): object {
  return {
    metadata: { name: addonRecordName(name), labels: { [ADDON_LABEL]: name } },
    data: { about: JSON.stringify(about), digest },
  };
}

/** The answer to `liveAddonsScript`. Without kinds, a plan makes no dry run. */
export const encodeLiveAddons = (): string =>
  answer(
    { objects: '', releases: `#list releases\n${encodePage({ items: [] })}`, core: '{}', groups: '{}' },
    new Map(),
  );

function addons({ objects }: ClusterFacts): Readonly<Record<string, string>> {
  return objects === undefined
    ? {}
    : { addons: JSON.stringify({ items: Object.values(objects).filter((object) => object !== null) }) };
}

/** The answer of a machine without a ready API server. */
export function encodeNoCluster(why: string): string {
  return answer({}, new Map(NEEDED.map((name) => [name, why])));
}

function answer(sections: Readonly<Record<string, string>>, failing: ReadonlyMap<string, string>): string {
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
  return JSON.stringify(Object.fromEntries(names.flatMap(of)));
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

function configMaps({ configMaps: all }: ClusterFacts, namespace: string, only?: string): readonly object[] {
  return Object.entries(all).flatMap(([full, data]) => {
    const [of = '', name = ''] = full.split('/');
    return of === namespace && (only === undefined || only === name)
      ? [{ metadata: { namespace: of, name }, data }]
      : [];
  });
}

function services({ services: all = [DNS_SERVICE], dnsAddress }: ClusterFacts): readonly object[] {
  return all.map((full) => ({
    kind: 'Service',
    metadata: { namespace: full.split('/')[0], name: full.split('/')[1] },
    spec: { clusterIP: dnsAddress },
  }));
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
