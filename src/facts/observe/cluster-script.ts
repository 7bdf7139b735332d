import type { Watched } from '../../model/part-lists.ts';
import { apiPathOf } from '../addon-objects.ts';
import { addonRecordsSection } from '../../addons/facts/addon-records.ts';
import type { Named } from '../api/api-lists.ts';
import { rowsRead, type ApiRead } from '../api/api-reads.ts';
import { RECORD_LABEL, RECORD_NAMESPACE } from '../node-record.ts';
import { API_ACCESS } from '../../shell/api-requests.ts';
import { OWN_MEMBER, etcdctlAt } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { DEPARTED_NODES } from '../departed-nodes.ts';
import { DNS_SERVICE } from '../kubeadm-addons.ts';
import { NODE_LIST } from '../kubelet-addresses.ts';
import { tokenSection } from '../probes/bootstrap-tokens.ts';
import { OVERVIEW_READS } from '../probes/cluster-overview.ts';
import { etcdMemberSections } from '../probes/etcd-members.ts';
import { somePolicySection } from '../probes/some-policy.ts';
import { podSection } from '../probes/workloads.ts';
import { servingRequestsSection } from '../serving-requests.ts';
import { sectionScript } from '../section-script.ts';
import { KEPT_SETTINGS_NAME } from '../kept-settings.ts';
import { pluginSection } from '../probes/plugin-state.ts';
import { anonymousSection } from '../probes/cluster-info-access.ts';
import { restoreGateSection } from '../restore-gate.ts';
import { tieSections } from '../damage/ties.ts';

/** ConfigMaps that all nodes share. They must never contain a value of one node. */
const SHARED_CONFIG_MAPS = [
  'kube-system/kubeadm-config',
  'kube-system/kubelet-config',
  'kube-system/kube-proxy',
  'kube-system/coredns',
  'kube-system/kubewright',
  'kube-public/cluster-info',
  // These are lists of nodes.
  KEPT_SETTINGS_NAME,
  NODE_LIST,
  `${DEPARTED_NODES.namespace}/${DEPARTED_NODES.name}`,
] as const;

/**
 * Time that an unreachable member costs before it counts as not healthy.
 * On a busy control plane, even a healthy member may need seconds.
 */
const membersAt =
  (servers: readonly string[]) =>
  (...words: readonly string[]): string =>
    etcdctlAt(servers, timeFlag('--command-timeout', 5), '-w', 'json', ...words);
const members = membersAt([OWN_MEMBER]);

/** The shared ConfigMaps of `namespace`, and the service of CoreDNS. kubewright reads no other objects. */
function sharedObjects(namespace: string): readonly string[] {
  const named = (kind: string, all: readonly string[]): readonly string[] =>
    all
      .filter((full) => full.startsWith(`${namespace}/`))
      .map((full) => `/api/v1/namespaces/${namespace}/${kind}/${full.slice(namespace.length + 1)}`);
  return [...named('configmaps', SHARED_CONFIG_MAPS), ...named('services', [DNS_SERVICE])];
}

/**
 * Deployments only in the namespaces of kubewright and kubeadm, because users' could make the answer too large.
 * DaemonSets are few, and a network plugin can be in any namespace.
 */
function workloadLists({ workloads }: Watched): readonly string[] {
  const lists = workloads
    .map((name) => name.split('/'))
    .filter(([, kind]) => kind !== 'DaemonSet')
    .map(([namespace, kind = '']) => `/apis/apps/v1/namespaces/${namespace}/${kind.toLowerCase()}s`);
  return ['/apis/apps/v1/daemonsets', ...new Set(lists)];
}

const RECORDS =
  `/api/v1/namespaces/${RECORD_NAMESPACE}/configmaps?labelSelector=` +
  encodeURIComponent(`${RECORD_LABEL.key}=${RECORD_LABEL.value}`);

const UID = rowsRead('uid', { path: '/api/v1/namespaces', fields: 'metadata.name=kube-system' }, (namespace: Named) => [
  namespace.metadata.uid,
]);

/** What a look at the cluster reads from the API server of one control plane. */
export const clusterReads = (watched: Watched): readonly ApiRead[] => [
  ...OVERVIEW_READS,
  UID,
  { name: 'system', form: 'list', paths: sharedObjects('kube-system') },
  { name: 'public', form: 'list', paths: sharedObjects('kube-public') },
  podSection,
  { name: 'records', form: 'list', paths: [RECORDS] },
  { name: 'workloads', form: 'list', paths: workloadLists(watched) },
  addonRecordsSection,
  anonymousSection,
  restoreGateSection,
  { name: 'addons', form: 'list', paths: watched.objects.map(apiPathOf) },
  pluginSection,
  servingRequestsSection,
  ...tieSections(watched.kubeadmObjects ?? []),
  somePolicySection,
];

/** The rest of that look, which runs on the control plane: the secret of a token must stay there. */
export function clusterScript(): string {
  return sectionScript([tokenSection(), ...etcdMemberSections(members)], API_ACCESS);
}

/** The part of `clusterScript` about the members of etcd, for gates. */
export function etcdScript(servers: readonly string[] = [OWN_MEMBER]): string {
  return sectionScript(etcdMemberSections(membersAt(servers)));
}
