/** Like `scope-leaks.ts`, for values that a cluster or a node reported and that would get to other nodes. */
import { configMapEntry } from '../../src/actions/kinds/config-map-entry.ts';
import type { ProvidedSlot } from '../../src/actions/kind.ts';
import type { ClusterFacts, NodeFact } from '../../src/facts/cluster-facts.ts';
import type { FileFact } from '../../src/facts/host-facts.ts';
import type { ComponentArg } from '../../src/model/cluster.ts';
import type { Foreign } from '../../src/model/foreign.ts';
import { parseReported, type Reported } from '../../src/model/reported.ts';
import { constant, sharedDocument, text, type ClusterScoped, type Shared } from '../../src/model/scope.ts';
import type { Slot } from '../../src/plan/plan.ts';
import type { ApiUpstream } from '../../src/planners/files/api-proxy.ts';
import { hostsText } from '../../src/planners/files/system.ts';
import type { FlagEdit } from '../../src/operations/audit/plan/manifest-edit.ts';
import type { Planning } from '../../src/planners/planning/planning.ts';
import type { OwnServer } from '../../src/planners/board/step-types.ts';
import type { AuditView } from '../../src/operations/audit/rules/audit-view.ts';
import { passForeign } from '../../src/operations/audit/rules/pass-foreign.ts';

interface ClusterConfiguration {
  controlPlaneEndpoint: string;
  apiServer: { certSANs: string[] };
}

declare const scoped: ClusterScoped<string>;
declare const observed: ClusterFacts;
declare const foreignText: Foreign;
declare const view: AuditView;
declare const kept: Parameters<typeof configMapEntry>[1];
declare const reportedNode: NodeFact;
declare const reportedFile: Extract<FileFact, { readonly type: 'file' }>;
declare const slot: Slot;
const host = parseReported('host', reportedNode.name);
const address = parseReported('address', reportedNode.internalIPs[0]);
const rest = { certSANs: [] } satisfies Shared<ClusterConfiguration['apiServer']>;

// leak: an entry of a ConfigMap as a cluster has it
export const leak59 = sharedDocument({
  kind: 'ConfigMap',
  // @ts-expect-error
  data: { ClusterConfiguration: observed.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'] ?? '' },
});

// leak: all entries of a ConfigMap as a cluster has it
// @ts-expect-error
export const leak60 = sharedDocument({
  kind: 'ConfigMap',
  ...{ data: observed.configMaps['kube-system/kubelet-config'] },
});

// leak: a label that a cluster has
// @ts-expect-error
export const leak61 = sharedDocument({ nodeSelector: { disk: observed.nodes['w-1']?.labels['disk'] } });

// leak: an address by which a cluster is reached
export const leak62 = {
  // @ts-expect-error
  controlPlaneEndpoint: observed.apiEndpoints[0] ?? scoped,
  apiServer: rest,
} satisfies Shared<ClusterConfiguration>;

// fine: an entry of a ConfigMap of scoped text, in the place of what was observed
export const fine7 = configMapEntry(
  { configMap: 'kube-system/kube-proxy', key: 'config.conf', was: foreignText, text: text`mode: ${scoped}` },
  kept,
);

// leak: an observed text as an entry of a ConfigMap
export const leak63 = configMapEntry(
  // @ts-expect-error
  { configMap: 'kube-system/kube-proxy', key: 'config.conf', was: foreignText, text: foreignText },
  kept,
);

// leak: an observed text with something changed as an entry of a ConfigMap
export const leak64 = configMapEntry(
  // @ts-expect-error
  { configMap: 'kube-system/kube-proxy', key: 'config.conf', was: foreignText, text: foreignText.replace('a', 'b') },
  kept,
);

// leak: an observed text within scoped text
export const leak65 = configMapEntry(
  // @ts-expect-error
  { configMap: 'kube-system/kube-proxy', key: 'config.conf', was: foreignText, text: text`${foreignText}` },
  kept,
);

// leak: an observed text in a shared document
// @ts-expect-error
export const leak66 = sharedDocument({ kind: 'ConfigMap', data: { config: foreignText } });

// leak: an observed text as an extra argument of all control planes
// @ts-expect-error
export const leak67: ComponentArg<ClusterScoped<string>> = { name: constant('etcd-servers'), value: foreignText };

// leak: the refusal of the flag table
export const leak68: ClusterScoped<string> = passForeign(
  view,
  { configMap: 'kube-system/kube-proxy', key: 'config.conf' },
  foreignText,
  // @ts-expect-error
).text;

// fine: values of a node in the proxies of others, as their parsers gave them
export const fine8: Omit<ApiUpstream, 'port'> | undefined =
  host === undefined || address === undefined ? undefined : { name: host, address };

// leak: a reported address in the proxies of other nodes
// @ts-expect-error
export const leak69: ApiUpstream['address'] = reportedNode.internalIPs[0] ?? '10.0.0.1';

// leak: a parsed address with something added
// @ts-expect-error
export const leak70: ApiUpstream['address'] | undefined = address && `${address} check`;

// leak: a value of another kind
// @ts-expect-error
export const leak71: ApiUpstream['address'] | undefined = host;

// leak: the text of a file as the CA of other nodes
// @ts-expect-error
export const leak72: Planning['ca'] = reportedFile.text;

// leak: a reported name in the hosts file of other nodes
// @ts-expect-error
export const leak73 = hostsText('', { host: reportedNode.name });

// leak: a reported text in a manifest of other nodes
// @ts-expect-error
export const leak74: FlagEdit = { flag: 'etcd-servers', from: '', to: reportedNode.annotations['urls'] ?? '' };

// leak: a reported server that other nodes ask
// @ts-expect-error
export const leak75: OwnServer = { node: 'cp-1', server: `https://${reportedNode.name}:6443` };

// leak: a value for other nodes without its kind
// @ts-expect-error
export const leak76: ProvidedSlot = { slot };

// leak: a cast of kinds through the parser
// @ts-expect-error
export const leak77: Reported<'token'> | undefined = parseReported('pin', reportedNode.name);
