import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { etcdVersionIn } from '../../facts/node-versions.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { contextOf, type Cluster, type NodeContext } from '../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../model/control-plane-components.ts';
import { toHostId } from '../../plan/plan.ts';
import { defaultsOfCluster, heldConfiguration, wantedDefaults } from '../changes/cluster-record.ts';
import { heldFlags } from '../changes/component-changes.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { componentPatch } from '../documents/patches.ts';
import { INIT_MARK, JOIN_MARK } from '../../shell/remote-paths.ts';
import { commandIn } from '../settings/static-pod-manifest.ts';
import { wantedCommand } from '../settings/static-pod-command.ts';

/**
 * A flag that somebody wrote into the manifest of a static pod.
 * Neither the cluster file nor kubeadm knows it, so both would write the manifest without it.
 */
export interface ManualFlag {
  readonly node: string;
  readonly program: string;
  /** `--v=4`. */
  readonly word: string;
}

/** The probes that `manualFlags` needs from control planes. */
export const manualFlagProbes: readonly ProbeRequest[] = controlPlaneComponents
  .flatMap((component) => [manifestPath(CONTROL_PLANE_PROGRAMS[component]), componentPatch(component)])
  .map((path) => ({ probe: 'file', path, text: true }));

/** If its value differs, the API server reads other keys. */
const KEYS = '--encryption-provider-config';

const nameOf = (word: string): string => word.split('=')[0] ?? '';

/**
 * Lists the manual flags of all control planes that were seen. If kubeadm was interrupted on one, the cluster may not
 * have the record of its settings yet, and its manifests are written again.
 */
export function manualFlags(cluster: Cluster, snapshot: Snapshot): readonly ManualFlag[] {
  if (snapshot.cluster.state !== 'known') return [];
  const board = new DraftBoard(snapshot);
  const defaults = new Set([...defaultsOfCluster(board), ...wantedDefaults(board, cluster.wide)]);
  const held = heldFlags(heldConfiguration(board) ?? {});
  const ofComponent = (context: NodeContext, component: ControlPlaneComponent): readonly ManualFlag[] => {
    const [node, program] = [context.node.name, CONTROL_PLANE_PROGRAMS[component]];
    const textOf = (path: string): string => {
      const file = board.read(toHostId(node), fileKey(path));
      return file?.type === 'file' ? (file.text ?? '') : '';
    };
    const manifest = textOf(manifestPath(program));
    const found = commandIn(manifest, program) ?? [];
    const patch = textOf(componentPatch(component));
    const known = [
      ...wantedCommand(component, context, { found, defaults, etcdVersion: etcdVersionIn(program, manifest) }),
      ...held[component].map(({ name, value }) => `--${name}=${value}`),
    ];
    const isKnown = (word: string): boolean =>
      known.includes(word) ||
      patch.includes(nameOf(word)) ||
      (nameOf(word) !== KEYS && known.some((other) => nameOf(other) === nameOf(word)));
    return found
      .slice(1)
      .filter((word) => !isKnown(word))
      .map((word) => ({ node, program, word }));
  };
  return cluster.nodes
    .filter(
      ({ name, role }) =>
        role === 'control-plane' &&
        ![INIT_MARK, JOIN_MARK].some((mark) => board.read(toHostId(name), fileKey(mark))?.type === 'file'),
    )
    .flatMap((node) => controlPlaneComponents.flatMap((component) => ofComponent(contextOf(cluster, node), component)));
}
