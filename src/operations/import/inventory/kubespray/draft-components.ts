import type { DocumentPath } from '../../../../spec/document-path.ts';
import { isList, isTrue, isUnknown, textOf, type Value } from '../ansible/variable.ts';
import { isControlPlane } from './draft-nodes.ts';
import { withText, type Draft, type Setting } from './draft.ts';
import type { Found, Machine } from './machine.ts';

type Names = Readonly<Record<string, string>>;

/** Variables, by the flag or field that Kubespray's templates fill with them. */
const API_SERVER: Names = {
  'enable-admission-plugins': 'kube_apiserver_enable_admission_plugins',
  'disable-admission-plugins': 'kube_apiserver_disable_admission_plugins',
  'service-node-port-range': 'kube_apiserver_node_port_range',
  'event-ttl': 'event_ttl_duration',
  'request-timeout': 'kube_apiserver_request_timeout',
};
const OIDC: Names = {
  'oidc-issuer-url': 'kube_oidc_url',
  'oidc-client-id': 'kube_oidc_client_id',
  'oidc-username-claim': 'kube_oidc_username_claim',
  'oidc-username-prefix': 'kube_oidc_username_prefix',
  'oidc-groups-claim': 'kube_oidc_groups_claim',
  'oidc-groups-prefix': 'kube_oidc_groups_prefix',
};
const ETCD: Names = {
  'quota-backend-bytes': 'etcd_quota_backend_bytes',
  'heartbeat-interval': 'etcd_heartbeat_interval',
  'election-timeout': 'etcd_election_timeout',
  'snapshot-count': 'etcd_snapshot_count',
  'auto-compaction-retention': 'etcd_compaction_retention',
  'max-request-bytes': 'etcd_max_request_bytes',
  'listen-metrics-urls': 'etcd_listen_metrics_urls',
};
const KUBELET_NUMBERS: Names = {
  maxPods: 'kubelet_max_pods',
  podPidsLimit: 'kubelet_pod_pids_limit',
  readOnlyPort: 'kube_read_only_port',
};
/** Components, by the word for them in the names of variables. */
const COMPONENTS: Names = { apiServer: 'apiserver', controllerManager: 'controller', scheduler: 'scheduler' };
const BIND_ADDRESSES: Names = {
  controllerManager: 'kube_controller_manager_bind_address',
  scheduler: 'kube_scheduler_bind_address',
};

/** Writes flags and configuration of the components. A value that differs between nodes goes below each node. */
export function draftComponents(draft: Draft, nodes: readonly Machine[], first: Machine, etcd: Machine): void {
  const placed = nodes.map((node, index) => ({ node, path: ['spec', 'nodes', index] }));
  draft.spread(
    ['spec', 'controlPlane'],
    placed.filter(({ node }) => isControlPlane(node)).map(({ node, path }) => [path, flagsOf(draft, node)]),
  );
  if (nodes.filter(isControlPlane).every(({ groups }) => groups.has('kube_node')))
    draft.set(['spec', 'controlPlane', 'schedulable'], { value: true });
  for (const [flag, name] of Object.entries(ETCD))
    draft.set(['spec', 'controlPlane', 'etcd', 'extraArgs', flag], etcd.take(name));
  draft.spread(
    ['spec'],
    placed.map(({ node, path }) => [path, kubeletOf(draft, node)]),
  );
  for (const [gate, found] of gatesOf(draft, first, 'kube_proxy'))
    draft.set(['spec', 'kubeProxy', 'config', 'featureGates', gate], found);
}

function flagsOf(draft: Draft, node: Machine): readonly Setting[] {
  const ofApiServer = {
    ...API_SERVER,
    ...(isTrue(node.peek('kube_oidc_auth')) && node.take('kube_oidc_auth') !== undefined && OIDC),
  };
  return Object.entries(COMPONENTS).flatMap(([component, word]) => {
    const flags = new Map([
      ...Object.entries(component === 'apiServer' ? ofApiServer : {}).map(
        ([flag, name]) => [flag, joined(node.take(name))] as const,
      ),
      ['bind-address', node.take(BIND_ADDRESSES[component] ?? 'kube_apiserver_bind_address')] as const,
      ['feature-gates', joined(gateListOf(node, `kube_${word}`))] as const,
      ...draft.entriesOf(node.take(`kube_kubeadm_${word}_extra_args`)),
    ]);
    return [...flags].flatMap(([flag, found]) => settingAt([component, 'extraArgs', flag], found));
  });
}

function kubeletOf(draft: Draft, node: Machine): readonly Setting[] {
  const reserved = ['kube', 'system'].flatMap((scope) =>
    ['cpu', 'memory', 'ephemeral-storage', 'pid'].flatMap((resource) => {
      const found = node.take(`${scope}_${resource.replace('-', '_')}_reserved`);
      return settingAt([`${scope}Reserved`, resource], found && withText(found));
    }),
  );
  const extra = draft.entriesOf(node.take('kubelet_config_extra_args'));
  const named = [
    ...Object.entries(KUBELET_NUMBERS).flatMap(([field, name]) => {
      const found = node.take(name);
      return settingAt([field], found && withText(found, Number));
    }),
    ...reserved,
    ...draft
      .entriesOf(node.take('eviction_hard'))
      .flatMap(([signal, found]) => settingAt(['evictionHard', signal], withText(found))),
    ...gatesOf(draft, node, 'kubelet').flatMap(([gate, found]) => settingAt(['featureGates', gate], found)),
  ];
  const kept = named.filter(({ path, found }) => {
    const isOverridden = extra.some(([field]) => field === path[0]);
    if (isOverridden) draft.leave(found, 'kubelet_config_extra_args sets the same field');
    return !isOverridden;
  });
  return [...kept, ...extra.flatMap(([field, found]) => settingAt([field], found))].map(({ path, found }) => ({
    path: ['kubelet', 'config', ...path],
    found,
  }));
}

const settingAt = (path: DocumentPath, found: Found | undefined): readonly Setting[] =>
  found === undefined ? [] : [{ path, found }];

const isEmpty = (value: Value): boolean => isList(value) && value.length === 0;

/** A component's own list replaces the common one, unless it is empty. */
function gateListOf(node: Machine, prefix: string): Found | undefined {
  const own = node.take(`${prefix}_feature_gates`);
  return own === undefined || isEmpty(own.value) ? node.take('kube_feature_gates') : own;
}

function gatesOf(draft: Draft, node: Machine, prefix: string): readonly (readonly [gate: string, found: Found])[] {
  return draft.itemsOf(gateListOf(node, prefix)).flatMap((item) => {
    const [, gate, state] = /^(\w+)=(true|false)$/i.exec(textOf(item.value) ?? '') ?? [];
    if (gate === undefined)
      draft.leave(item, isUnknown(item.value) ? item.value.unknown : 'it is not NAME=true or NAME=false');
    return gate === undefined ? [] : [[gate, { ...item, value: isTrue(state) }] as const];
  });
}

/** A list as the value of one flag. */
function joined(found: Found | undefined): Found | undefined {
  if (found === undefined || !isList(found.value)) return found;
  const items = found.value;
  return isEmpty(items) ? undefined : { ...found, value: items.find(isUnknown) ?? items.map(textOf).join(',') };
}
