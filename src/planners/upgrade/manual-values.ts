import { textOfFile } from '../../facts/applied-copy.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import { shownValue } from '../../facts/machine/credentials.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { podSettingsOf, type Cluster, type ClusterNode } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import { toHostId } from '../../plan/plan.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { appliedSettings, defaultsOfCluster, wantedDefaults } from '../changes/cluster-record.ts';
import { kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { DERIVED_FIELDS, KUBELET_PATCH } from '../documents/patches.ts';
import { manualPodKeys } from '../documents/pod-settings.ts';
import { meaningText } from '../settings/differing-fields.ts';
import { kubeletZeros } from '../settings/kubelet-zeros.ts';
import { mergePatch } from '../settings/merge-patch.ts';
import type { ManualFlag } from './manual-flags.ts';

/** kubeadm or kubewright derive these from the machine. */
const DERIVED: ReadonlySet<string> = new Set(['containerRuntimeEndpoint', ...Object.keys(DERIVED_FIELDS)]);

const fieldsIn = ({ files }: HostFacts, path: string): Fields => {
  const parsed = readYaml(textOfFile(files[path]));
  return isFields(parsed) ? parsed : {};
};

/**
 * Lists the values that somebody wrote into the configuration of a kubelet or the container of a static pod.
 * An upgrade writes these files again. Each `word` is the line for the cluster file.
 */
export function manualValues({ wide, nodes }: Cluster, snapshot: Snapshot): readonly ManualFlag[] {
  const board = new DraftBoard(snapshot);
  const applied = appliedSettings(board);
  if (applied === undefined) return [];
  const unset = { ...wide, kubeletConfig: { ...wide.kubeletConfig, entries: [] } };
  const shared = [
    kubeletConfiguration(wide, wantedDefaults(board, wide)) as unknown as Fields,
    { ...(kubeletConfiguration(unset, defaultsOfCluster(board)) as unknown as Fields), ...applied.kubelet },
  ];
  return nodes.flatMap((node) => {
    const host = board.peekHost(toHostId(node.name));
    return host === undefined ? [] : [...ofKubelet(node, host, shared), ...ofStaticPods(node, host)];
  });
}

/** `shared`: the settings of the file, and those that were applied last. */
function ofKubelet(
  { name, kubeletConfig }: ClusterNode,
  host: HostFacts,
  shared: readonly Fields[],
): readonly ManualFlag[] {
  const [found, patch] = [fieldsIn(host, KUBELET_CONFIG), fieldsIn(host, KUBELET_PATCH)];
  const own = [patch, { ...patch, ...kubeletConfig.openFor(name) }];
  const known = [{}, ...shared.flatMap((fields) => own.map((each) => mergePatch(fields, each)))];
  const isManual = (field: string): boolean => {
    const meaning = meaningText(found, field, kubeletZeros);
    return !DERIVED.has(field) && known.every((fields) => meaningText(fields, field, kubeletZeros) !== meaning);
  };
  return Object.keys(found)
    .filter(isManual)
    .map((field) => {
      const value = shownValue({ path: field, value: JSON.stringify(found[field]) });
      return { node: name, program: 'kubelet', word: `has kubelet.config.${field}: ${value}` };
    });
}

function ofStaticPods(node: ClusterNode, { files }: HostFacts): readonly ManualFlag[] {
  if (node.role !== 'control-plane') return [];
  return controlPlaneComponents.flatMap((component) => {
    const program = CONTROL_PLANE_PROGRAMS[component];
    const keys = manualPodKeys(textOfFile(files[manifestPath(program)]), component, podSettingsOf(node, component));
    return Object.entries(keys).map(([key, value]) => ({
      node: node.name,
      program,
      word: `has ${component}.${key}: ${value}`,
    }));
  });
}
