import type { Action } from '../../actions/action.ts';
import { etcdTagOf } from '../../facts/applied-copy.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { corefileWith, defaultCorefile } from '../../model/corefile.ts';
import { recordOf } from '../../model/features.ts';
import { kubeProxyModeOf } from '../../model/kube-proxy-mode.ts';
import type { Planned } from '../../plan/plan.ts';
import { APPLIED_COPY } from '../../shell/remote-paths.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { sha256 } from '../../util/sha256.ts';
import { goal, type Draft } from '../board/step-types.ts';
import { appliedSettingsObjects } from '../documents/applied-settings.ts';
import { clusterConfiguration, kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { patchFiles } from '../documents/patches.ts';
import { settingsTree } from '../documents/shared-text.ts';
import { hostIdOfNode, isControlPlane, traitsOf, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';

/** Each is undefined if the node does not show it. */
export interface NodeVersions {
  readonly kubernetes: string | undefined;
  readonly etcdTag: string | undefined;
}

/** Those of a control plane after its join or its upgrade. */
export const newVersions = ({ wide, release }: Planning, etcdImage: string = etcdOf(release).image): NodeVersions => ({
  kubernetes: wide.kubernetesVersion,
  etcdTag: etcdTagOf(etcdImage),
});

/** Those in the manifests after the steps so far. */
export function versionsOn({ board, release }: Planning, context: NodeContext): NodeVersions {
  const imageOf = (name: 'etcd' | 'kube-apiserver'): string => {
    const file = board.read(hostIdOfNode(context), fileKey(manifestPath(name)));
    if (file?.type === 'later') return name === 'etcd' ? etcdOf(release).image : release.images[name];
    return file?.type === 'file' ? imageIn(file.text ?? board.texts.all()[file.sha256] ?? '') : '';
  };
  return { kubernetes: imageVersion(imageOf('kube-apiserver')) || undefined, etcdTag: etcdTagOf(imageOf('etcd')) };
}

export type ObjectSetting = 'kubeProxy' | 'corefile' | 'dnsSelector' | 'record';

/** They show whether the cluster file still has the applied settings of these objects. */
export function objectDigests({
  wide,
  defaults,
}: Pick<Planning, 'wide' | 'defaults'>): Readonly<Record<ObjectSetting, string>> {
  const digest = (value: unknown): string => sha256(canonicalJson(value));
  return {
    kubeProxy: digest([kubeProxyModeOf(wide), settingsTree(wide.kubeProxyConfig)]),
    corefile: digest(corefileWith(defaultCorefile(wide.network.dnsDomain), wide.dns ?? {})),
    dnsSelector: digest(wide.dns?.placement?.nodeSelector ?? {}),
    record: digest(appliedSettingsObjects(wide, defaults)),
  };
}

/** Records that a control plane has the settings of the file, and these versions. */
export function copyActions(
  planning: Planning,
  context: NodeContext,
  { kubernetes, etcdTag }: NodeVersions,
): readonly Planned<Action>[] {
  const { wide, defaults } = planning;
  const traits = isControlPlane(context) ? traitsOf(planning, context) : undefined;
  if (traits === undefined || kubernetes === undefined || etcdTag === undefined) return [];
  const patches = Object.fromEntries(patchFiles(context, traits).map(({ path, text }) => [path, sha256(text)]));
  const copy = {
    cluster: { ...clusterConfiguration(wide, defaults), kubernetesVersion: `v${kubernetes}` },
    kubelet: kubeletConfiguration(wide, defaults),
    etcdTag,
    defaults: recordOf(defaults),
    digests: { ...patches, ...objectDigests(planning) },
  };
  const text = `${JSON.stringify(JSON.parse(canonicalJson(copy)), undefined, 2)}\n`;
  return [goal(fileOfNode(planning, context, { path: APPLIED_COPY, mode: '600', text }))];
}

export function copyDraft(planning: Planning, context: NodeContext, versions: NodeVersions): Draft {
  return {
    id: `${context.node.name}/applied`,
    title: 'record the applied settings for repairs',
    on: { hostId: hostIdOfNode(context) },
    actions: copyActions(planning, context, versions),
  };
}
