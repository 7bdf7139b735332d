import { configMapEntryKey } from '../../actions/kinds/config-map-entry.ts';
import { appliedCopyOn, textOfFile, type AppliedCopy } from '../../facts/applied-copy.ts';
import type { Topic } from '../../facts/attempts.ts';
import { KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import { etcdVersionIn } from '../../facts/node-versions.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { KUBE_PROXY, KUBEADM, KUBELET, type SharedName } from '../../facts/shared-names.ts';
import type { ComponentArg, NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { heldFlags } from '../changes/component-changes.ts';
import { flagsWithDefaults } from '../documents/default-flags.ts';
import { clusterConfiguration, kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { componentPatch, KUBELET_PATCH, ownKubeletSettings } from '../documents/patches.ts';
import { objectDigests } from '../machine/applied-copy.ts';
import { flagSettings } from '../machine/settings-of.ts';
import { hasOtherVersion } from '../planning/other-versions.ts';
import { hostIdOfNode, isControlPlane, traitsOf, type Planning } from '../planning/planning.ts';
import { differingFields, type CountsAsNothing } from './differing-fields.ts';
import { kubeProxyZeros } from './kube-proxy-zeros.ts';
import { kubeletZeros } from './kubelet-zeros.ts';
import { mergePatch } from './merge-patch.ts';
import { isSwitching, kubeProxyChange } from './plan-kube-proxy.ts';
import { differingFieldsReader } from './plan-kubelets.ts';
import { wantedCommand } from './static-pod-command.ts';
import { commandIn } from './static-pod-manifest.ts';
import { flagsIn } from '../machine/settings/components.ts';

/**
 * A plan compares what runs with the file. Here, a difference counts only if the file agrees with the record of what
 * was applied. For a node, that is kubeadm's ConfigMap with the node's patch. For that ConfigMap, it is the copy on the
 * control planes.
 */
export interface EditedSettings {
  readonly node?: string;
  /** A file, or a ConfigMap. */
  readonly where: string;
  /** Fields or flags. */
  readonly names: readonly string[];
  /** Its rollout leaves the same difference while it has not ended. */
  readonly topic: Topic;
}

const textOn = ({ board }: Planning, context: NodeContext, path: string): string =>
  textOfFile(board.peekHost(hostIdOfNode(context))?.files[path]);

function documentOf({ board }: Planning, { configMap, key }: SharedName): Fields | undefined {
  const found = readYaml(board.read(undefined, configMapEntryKey(configMap, key)) ?? '');
  return isFields(found) ? found : undefined;
}

export function editedKubelets(planning: Planning, members: readonly NodeContext[]): readonly EditedSettings[] {
  const shared = documentOf(planning, KUBELET);
  const wantedShared = kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields;
  const differingOn = differingFieldsReader(planning);
  return members.flatMap((context) => {
    const differing = differingOn(context);
    if (differing.length === 0) return [];
    const [patch, traits] = [readYaml(textOn(planning, context, KUBELET_PATCH)), traitsOf(planning, context)];
    if (shared === undefined || !isFields(patch) || traits === undefined) return [];
    const wanted = mergePatch(wantedShared, ownKubeletSettings(context, traits));
    const pending = differingFields(mergePatch(shared, patch), wanted, kubeletZeros);
    const names = differing.filter((field) => !pending.includes(field));
    return names.length === 0 ? [] : [{ node: context.node.name, where: KUBELET_CONFIG, names, topic: 'kubelet' }];
  });
}

const wordOf = ({ name, value }: ComponentArg<string>): string => `--${name}=${value}`;
const differingFlags = (a: readonly string[], b: readonly string[]): readonly string[] =>
  flagSettings(a, b).map(({ subject }) => subject);

export function editedComponents(planning: Planning, context: NodeContext): readonly EditedSettings[] {
  const { board, wide, defaults } = planning;
  const held = heldConfiguration(board);
  if (held === undefined || !isControlPlane(context)) return [];
  const { name: node, args } = context.node;
  return controlPlaneComponents.flatMap((component) => {
    const topic = CONTROL_PLANE_PROGRAMS[component];
    const text = textOn(planning, context, manifestPath(topic));
    const found = commandIn(text, topic);
    if (found === undefined) return [];
    const patched = flagsIn(textOn(planning, context, componentPatch(component))).map((flag) => `--${flag}`);
    const pending = differingFlags(
      [...heldFlags(held)[component].map(wordOf), ...patched],
      [...flagsWithDefaults(component, wide, defaults), ...args.openFor(node)[component]].map(wordOf),
    );
    // kubeadm leaves out its own mode for this flag.
    const implied = pending.includes('--authorization-config') ? ['--authorization-mode'] : [];
    const wanted = wantedCommand(component, context, { found, defaults, etcdVersion: etcdVersionIn(topic, text) });
    const names = differingFlags(found, wanted).filter((flag) => ![...pending, ...implied].includes(flag));
    return names.length === 0 ? [] : [{ node, where: manifestPath(topic), names, topic }];
  });
}

interface SharedSettings {
  readonly name: SharedName;
  readonly topic: Topic;
  readonly wanted: Fields;
  readonly zeros: CountsAsNothing;
  readonly isApplied: (copy: AppliedCopy) => boolean;
}

function sharedSettings(planning: Planning): readonly SharedSettings[] {
  const { wide, defaults } = planning;
  const ofCluster = clusterConfiguration(wide, defaults) as unknown as Fields;
  const ofKubelets = kubeletConfiguration(wide, defaults) as unknown as Fields;
  const isSame = (a: Fields, b: Fields): boolean => differingFields(a, b, () => false).length === 0;
  const digests = objectDigests(planning);
  const ofProxy: SharedSettings = {
    name: KUBE_PROXY,
    topic: 'kube-proxy',
    wanted: kubeProxyChange(planning).document as unknown as Fields,
    zeros: kubeProxyZeros,
    isApplied: (copy) => copy.digests['kubeProxy'] === digests.kubeProxy && isSame(copy.cluster, ofCluster),
  };
  return [
    {
      name: KUBEADM,
      topic: 'kube-apiserver',
      wanted: ofCluster,
      zeros: () => false,
      isApplied: (copy) => isSame(copy.cluster, ofCluster),
    },
    {
      name: KUBELET,
      topic: 'kubelet',
      wanted: ofKubelets,
      zeros: kubeletZeros,
      isApplied: (copy) => isSame(copy.kubelet, ofKubelets),
    },
    ...(wide.kubeProxyMode === 'none' || isSwitching(planning) ? [] : [ofProxy]),
  ];
}

/** Clusters of earlier versions have no copies until their next `apply`. */
export function editedDocuments(planning: Planning, members: readonly NodeContext[]): readonly EditedSettings[] {
  const copies = members.filter(isControlPlane).map((context) => {
    const host = planning.board.peekHost(hostIdOfNode(context));
    return host && appliedCopyOn(host);
  });
  if (copies.length === 0 || hasOtherVersion(planning)) return [];
  return sharedSettings(planning).flatMap(({ name, topic, wanted, zeros, isApplied }) => {
    const found = documentOf(planning, name);
    if (found === undefined || !copies.every((copy) => copy !== undefined && isApplied(copy))) return [];
    const names = differingFields(found, wanted, zeros);
    return names.length === 0 ? [] : [{ where: `ConfigMap ${name.configMap}`, names, topic }];
  });
}
