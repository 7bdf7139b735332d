import { mayEnforcePolicies } from '../../model/network-policies.ts';
import type { Watched } from '../../model/part-lists.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { foreignObjects, type ForeignObjects } from '../../model/foreign.ts';
import type { HostId } from '../../plan/plan.ts';
import { parseAddonRecords } from '../../addons/facts/addon-records.ts';
import type { ClusterFacts, EtcdMemberFact } from '../cluster-facts.ts';
import { isIPv4Address } from '../../model/ranges.ts';
import { DNS_SERVICE } from '../kubeadm-addons.ts';
import { parseRecords, type NodeRecord } from '../node-record.ts';
import { parseAddonObjects } from '../addon-objects.ts';
import { listedObjects } from './listed-objects.ts';
import { parseTokens } from '../probes/bootstrap-tokens.ts';
import { parseOverview, type ClusterOverview } from '../probes/cluster-overview.ts';
import { parseEtcdMembers } from '../probes/etcd-members.ts';
import { parseSomePolicy } from '../probes/some-policy.ts';
import { downAmong, otherWorkersOf } from '../decisions/node-owners.ts';
import { systemPodsIn, workloadFact, type SystemPod } from '../probes/workloads.ts';
import { unreadOf, whyUnanswered } from '../section-script.ts';
import { sectionsOf, type Sections } from './sections.ts';
import type { WorkloadJson } from '../probes/workload-json.ts';
import { parsePluginState } from '../probes/plugin-state.ts';
import { parseAnonymous } from '../probes/cluster-info-access.ts';
import { parseRestoreGate } from '../restore-gate.ts';
import { parseTies } from '../damage/ties.ts';

interface ConfigMapJson {
  /** Absent in lists of one kind. */
  readonly kind?: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly data?: Record<string, string>;
}

/** Reads one control plane's answer to `clusterScript`. Unknown, with the reason, if its API server did not answer. */
export function parseCluster(answer: string, via: HostId, watched: Watched, fromApi?: Sections): Fact<ClusterFacts> {
  return orUnreadable(via, () => factsOf(sectionsOf(answer, fromApi), via, watched));
}

/** Reads one control plane's answer to `etcdScript`. */
export function parseMembers(answer: string, via: HostId): Fact<readonly EtcdMemberFact[]> {
  return orUnreadable(via, () => parseEtcdMembers(sectionsOf(answer)));
}

/** Reads one control plane's answer to `etcdScript` and `OVERVIEW_READS`. */
export function parseOverviewAnswer(answer: string, via: HostId, fromApi?: Sections): Fact<ClusterOverview> {
  return orUnreadable(via, () => {
    const sections = sectionsOf(answer, fromApi);
    const why = whyUnanswered(sections, ['version', 'nodes', 'slices']);
    return why === undefined ? known(parseOverview(sections)) : unknown(`${via}: ${why}`);
  });
}

function orUnreadable<T>(via: HostId, parse: () => Fact<T>): Fact<T> {
  try {
    return parse();
  } catch (error) {
    // The objects do not have the form of API objects, so the whole answer is rejected.
    return unknown(`${via}: its answer cannot be read: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function factsOf(sections: ReadonlyMap<string, string>, via: HostId, watched: Watched): Fact<ClusterFacts> {
  const why = whyUnanswered(sections, [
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
  ]);
  if (why !== undefined) return unknown(`${via}: ${why}`);
  if (sections.get('uid')?.trim() === '') return unknown(`${via}: reading uid failed`);
  const objects = <T extends object>(name: string): readonly T[] => listedObjects<T>(sections.get(name) ?? '');
  const overview = parseOverview(sections);
  const pods = systemPodsIn(sections);
  const configMaps = Object.fromEntries([
    ...configMapsOf(sections.get('system')),
    ...configMapsOf(sections.get('public')),
  ]);
  const lost = downAmong(otherWorkersOf({ nodes: overview.nodes, configMaps }, { nodes: [] }));
  return known({
    via,
    uid: sections.get('uid')?.trim() ?? '',
    ...overview,
    nodes: withRecords(overview.nodes, parseRecords(objects('records'))),
    configMaps,
    workloads: workloadsOf(objects<WorkloadJson>('workloads'), pods, watched, lost),
    services: objects<ConfigMapJson>('system').flatMap(({ kind, metadata }) =>
      kind === 'Service' ? [`${metadata.namespace}/${metadata.name}`] : [],
    ),
    ...dnsAddressOf(objects<ServiceJson>('system')),
    ...parseAnonymous(sections),
    ...parseRestoreGate(sections),
    ...parseSomePolicy(sections),
    bootstrapTokens: parseTokens(sections.get('tokens') ?? ''),
    ...addonObjects(sections, watched),
    ...parseAddonRecords(sections),
    ...parsePluginState(sections),
    ...parseTies(sections, watched.kubeadmObjects),
    ...unreadOf(sections, DISPENSABLE),
  });
}

const DISPENSABLE = {
  anonymous: 'who may read cluster-info',
  gate: 'whether a restore is unfinished',
  addons: 'the objects of built-in add-ons',
  plugin: 'the settings of the CNI plugin',
  requests: 'the certificate requests of kubelets',
  leases: 'the leaders of the control plane',
  served: 'the endpoints of services in kube-system',
  ties: "kubeadm's roles and service accounts",
  anypolicy: 'NetworkPolicies',
};

/** Leaves out the DaemonSets in the namespaces of users, unless the network needs them. */
function workloadsOf(
  all: readonly WorkloadJson[],
  pods: readonly SystemPod[],
  watched: Watched,
  lost: readonly string[],
): ClusterFacts['workloads'] {
  const namespaces = new Set(['kube-system', ...watched.workloads.map((name) => name.split('/')[0])]);
  const entries = all.flatMap((workload) => {
    const { namespace, name } = workload.metadata;
    const fact = workloadFact(workload, pods, lost);
    const isOfUsers = workload.kind === 'DaemonSet' && !namespaces.has(namespace) && fact.agent === undefined;
    return isOfUsers && !mayEnforcePolicies(name, fact.images)
      ? []
      : [[`${namespace}/${workload.kind}/${name}`, fact] as const];
  });
  return Object.fromEntries(entries);
}

interface ServiceJson extends Pick<ConfigMapJson, 'kind' | 'metadata'> {
  readonly spec?: { readonly clusterIP?: string };
}

function dnsAddressOf(objects: readonly ServiceJson[]): Pick<ClusterFacts, 'dnsAddress'> {
  const address =
    objects.find(({ kind, metadata }) => kind === 'Service' && `${metadata.namespace}/${metadata.name}` === DNS_SERVICE)
      ?.spec?.clusterIP ?? '';
  return isIPv4Address(address) ? { dnsAddress: address } : {};
}

/** If the answer does not contain all of these objects, they are left out and the rest is judged without them. */
function addonObjects(sections: ReadonlyMap<string, string>, { objects }: Watched): Pick<ClusterFacts, 'objects'> {
  return sections.get('addons.exit')?.trim() === '0'
    ? { objects: parseAddonObjects(objects, sections.get('addons') ?? '') }
    : {};
}

function withRecords(nodes: ClusterFacts['nodes'], records: ReadonlyMap<string, NodeRecord>): ClusterFacts['nodes'] {
  const each = Object.entries(nodes).map(([name, node]) => {
    const record = records.get(name);
    return [name, record === undefined ? node : { ...node, record }] as const;
  });
  return Object.fromEntries(each);
}

export function configMapsOf(text: string | undefined): readonly (readonly [string, ForeignObjects[string]])[] {
  const maps = (text === undefined ? [] : listedObjects<ConfigMapJson>(text)).filter(
    ({ kind = 'ConfigMap' }) => kind === 'ConfigMap',
  );
  return Object.entries(
    foreignObjects(
      Object.fromEntries(maps.map(({ metadata, data }) => [`${metadata.namespace}/${metadata.name}`, data ?? {}])),
    ),
  );
}
