import type { ClusterView } from '../../facts/cluster-view.ts';
import { shownValue } from '../../../../facts/machine/credentials.ts';
import { yamlLeaves, type YamlLeaf } from '../../../../facts/machine/yaml-leaves.ts';
import type { SharedPlace } from '../../../../rules/repair.ts';
import {
  KUBEADM,
  KUBELET,
  KUBE_PROXY,
  KUBE_PROXY_KUBECONFIG,
  CLUSTER_INFO,
  type SharedName,
} from '../../../../facts/shared-names.ts';

const SHARED: readonly SharedName[] = [KUBEADM, KUBELET, KUBE_PROXY, KUBE_PROXY_KUBECONFIG, CLUSTER_INFO];

/** One text that all nodes share: its values, or why it cannot be read. */
export interface ObservedSharedDocument extends SharedName {
  readonly state: 'read' | 'absent' | 'broken';
  readonly why: string;
  readonly leaves: readonly YamlLeaf[];
}

export function sharedDocuments(cluster: ClusterView | undefined): readonly ObservedSharedDocument[] {
  return cluster === undefined
    ? []
    : SHARED.map((name) => sharedDocumentOf(name, cluster.configMaps[name.configMap]?.[name.key]));
}

/** Parses a text as a shared document. Credentials are replaced. */
export function sharedDocumentOf(name: SharedName, text: string | undefined): ObservedSharedDocument {
  if (text === undefined) return { ...name, state: 'absent', why: 'there is none', leaves: [] };
  const parsed = yamlLeaves(text);
  return 'why' in parsed
    ? { ...name, state: 'broken', why: parsed.why, leaves: [] }
    : { ...name, state: 'read', why: '', leaves: parsed.leaves.map((leaf) => ({ ...leaf, value: shownValue(leaf) })) };
}

/** One value of a shared document, with its place. */
export interface SharedValue extends YamlLeaf {
  readonly place: SharedPlace;
  /** The place in words, for evidence. */
  readonly where: string;
}

interface Documents {
  readonly shared: readonly ObservedSharedDocument[];
}

export function valuesOf({ shared }: Documents, { configMap, key }: SharedName): readonly SharedValue[] {
  const document = shared.find((candidate) => candidate.configMap === configMap && candidate.key === key);
  return (document?.leaves ?? []).map((leaf) => ({
    ...leaf,
    place: { configMap, key, path: leaf.path, value: leaf.value },
    where: `ConfigMap ${configMap}, ${key}:${leaf.line}: ${leaf.path}`,
  }));
}

export function sharedValueAt(documents: Documents, name: SharedName, path: string): SharedValue | undefined {
  return valuesOf(documents, name).find((value) => value.path === path);
}

/** Values of a list. */
export function listAt(documents: Documents, name: SharedName, path: string): readonly SharedValue[] {
  return valuesOf(documents, name).filter(
    (value) => value.path.startsWith(`${path}.`) && /^\d+$/.test(value.path.slice(path.length + 1)),
  );
}

/** One extra argument that kubeadm gives to a component on every control plane. */
export interface SharedArg {
  readonly flag: string;
  readonly value: string;
  readonly place: SharedPlace;
  readonly where: string;
}

type KubeadmComponent = 'apiServer' | 'controllerManager' | 'scheduler' | 'etcd.local';

/** `extraArgs` of ClusterConfiguration: a map up to v1beta3, a list of names and values since v1beta4. */
export function extraArgsIn(documents: Documents, component: KubeadmComponent): readonly SharedArg[] {
  const prefix = `${component}.extraArgs.`;
  const values = valuesOf(documents, KUBEADM).filter(({ path }) => path.startsWith(prefix));
  return values.flatMap(({ path, value, place, line }) => {
    const rest = path.slice(prefix.length);
    const [, index] = /^(\d+)\.value$/.exec(rest) ?? [];
    const flag =
      index === undefined
        ? /^\d+\./.test(rest)
          ? undefined
          : rest
        : values.find((other) => other.path === `${prefix}${index}.name`)?.value;
    return flag === undefined
      ? []
      : [
          {
            flag,
            value,
            place,
            where: `ConfigMap ${KUBEADM.configMap}, ${KUBEADM.key}:${line}: ${component}.extraArgs ${flag}`,
          },
        ];
  });
}
