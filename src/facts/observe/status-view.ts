import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { etcdctl } from '../../shell/kubectl.ts';
import { addonRecordsSection, parseAddonRecords, type AddonRecords } from '../../addons/facts/addon-records.ts';
import type { ApiRead } from '../api/api-reads.ts';
import { DEPARTED_NODES } from '../departed-nodes.ts';
import { KUBELET_ADDRESSES } from '../kubelet-addresses.ts';
import { OVERVIEW_READS, parseOverview, type ClusterOverview } from '../probes/cluster-overview.ts';
import { etcdMemberSections } from '../probes/etcd-members.ts';
import { sectionScript, whyUnanswered } from '../section-script.ts';
import { configMapsOf } from './parse-cluster.ts';
import { sectionsOf, type Sections } from './sections.ts';
import type { ClusterFacts } from '../cluster-facts.ts';
import { OPERATED_AGENTS, parsePluginState, pluginSection, type PluginState } from '../probes/plugin-state.ts';
import type { WorkloadJson } from '../probes/workload-json.ts';
import { workloadFact } from '../probes/workloads.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { leaseSection, parseTies } from '../damage/ties.ts';

/**
 * The part of the cluster that a status shows. It is smaller than the facts for planning, so the answer comes sooner.
 */
export type StatusView = ClusterOverview & {
  readonly via: HostId;
  /** Only the lists of nodes. */
  readonly configMaps?: ClusterFacts['configMaps'];
  readonly addonRecords?: AddonRecords;
  readonly plugin?: PluginState;
  readonly renewals?: NonNullable<ClusterFacts['renewals']>;
  /** Only the agents of Calico's operator. Absent if there are none. */
  readonly workloads?: ClusterFacts['workloads'];
};

/** Short, because a user waits. A member that has not answered by then counts as not healthy. */
const ETCD_TIMEOUT = timeFlag('--command-timeout', 2);
const members = (...words: readonly string[]): string => etcdctl(ETCD_TIMEOUT, '-w', 'json', ...words);

/** The part of a status that runs on a control plane. */
export const statusScript = (): string => sectionScript(etcdMemberSections(members));

export const STATUS_READS: readonly ApiRead[] = [
  ...OVERVIEW_READS,
  {
    name: 'departed',
    form: 'list',
    paths: [DEPARTED_NODES, KUBELET_ADDRESSES].map(
      ({ namespace, name }) => `/api/v1/namespaces/${namespace}/configmaps/${name}`,
    ),
  },
  addonRecordsSection,
  pluginSection,
  leaseSection,
  { name: 'operated', form: 'object', paths: ['/apis/apps/v1/namespaces/calico-system/daemonsets/calico-node'] },
];

/** Reads one control plane's answer to `statusScript`. Unknown, with the reason, if its API server did not answer. */
export function parseStatusView(answer: string, via: HostId, fromApi?: Sections): Fact<StatusView> {
  try {
    const sections = sectionsOf(answer, fromApi);
    const why = whyUnanswered(sections, ['version', 'nodes', 'slices']);
    if (why !== undefined) return unknown(`${via}: ${why}`);
    return known({
      via,
      ...parseOverview(sections),
      ...parseAddonRecords(sections),
      ...parsePluginState(sections),
      ...parseTies(sections),
      ...operatedIn(sections),
      configMaps: Object.fromEntries(configMapsOf(sections.get('departed'))),
    });
  } catch (error) {
    // The objects do not have the form of API objects, so the whole answer is rejected.
    return unknown(`${via}: its answer cannot be read: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function operatedIn(sections: ReadonlyMap<string, string>): Pick<StatusView, 'workloads'> {
  if (whyUnanswered(sections, ['operated']) !== undefined) return {};
  const daemonSet = JSON.parse(sections.get('operated') ?? '') as WorkloadJson;
  return { workloads: { [OPERATED_AGENTS]: workloadFact(daemonSet, []) } };
}
