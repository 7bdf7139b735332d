import { fileKey } from '../../facts/keys.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../../facts/kubernetes-paths.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Content } from '../../plan/plan.ts';
import { after, type SomeStep, type StepHandle } from '../board/step-handle.ts';
import { nodeRemarks, phaseConfiguration } from '../documents/kubeadm-node.ts';
import { clusterConfiguration, restoredMember } from '../documents/kubeadm-shared.ts';
import { nodeText, sharedText } from '../documents/shared-text.ts';
import { joinStateOf, hostIdOfNode, traitsOf, isControlPlane, type Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import { hasOtherVersion } from '../planning/other-versions.ts';
import { configuredVersionKey } from '../../facts/node-versions.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import { UPGRADE_DIR } from '../../shell/remote-paths.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';

/**
 * Drafts the repair of things that a member has lost since it joined: manifests of its static pods, its Node object, or
 * its mark as a control plane.
 */
export function planMemberRepair(
  planning: Planning,
  context: NodeContext,
  { prepared, proxy }: { readonly prepared: SomeStep; readonly proxy: SomeStep },
): readonly StepHandle[] {
  const { name } = context.node;
  const { board } = planning;
  const traits = traitsOf(planning, context);
  if (traits === undefined || joinStateOf(planning, context) !== 'joined') return [];
  const manifests = isControlPlane(context) ? planManifests(planning, context, traits, prepared) : undefined;
  const registered = board.add({
    id: `${name}/register`,
    title: 'register the node again',
    exempt: 'it is a cure',
    on: { hostId: hostIdOfNode(context) },
    needs: after(proxy, manifests),
    actions: [
      goal({
        kind: 'node-registered',
        node: name,
        hasFlannel: planning.parts.network.leftovers?.links?.includes('cni0') === true,
      }),
    ],
  });
  if (manifests === undefined) return [registered];
  const actions = [goal({ kind: 'control-plane-marked', node: name })];
  return [
    manifests,
    registered,
    board.add({
      id: `${name}/mark`,
      title: 'mark the node as a control plane',
      on: { anyOf: CONTROL_PLANES },
      needs: after(registered),
      actions,
    }),
  ];
}

function planManifests(planning: Planning, context: NodeContext, traits: HostTraits, prepared: SomeStep): StepHandle {
  const [id, hostId] = [`${context.node.name}/manifests`, hostIdOfNode(context)];
  if (hasOtherVersion(planning) && lacksManifest(planning, context) && !isRollingBack(planning, context))
    return planning.board.refuse(
      id,
      hostId,
      'it lacks a manifest, and kubewright would write it for the new version at once. Run apply with the old version first',
    );
  return planning.board.add({
    id,
    title: 'write missing manifests again',
    exempt: 'it is a cure',
    on: { hostId },
    needs: after(prepared),
    actions: CONTROL_PLANE_COMPONENTS.map((component) =>
      goal({ kind: 'kubeadm-manifest', component, config: manifestContent(planning, context, { traits, component }) }),
    ),
  });
}

/** kubeadm was interrupted between two versions of this control plane, and the file has the older one. */
function isRollingBack({ board, wide }: Planning, context: NodeContext): boolean {
  const isOlder = compareVersions(wide.kubernetesVersion, board.read(undefined, configuredVersionKey) ?? '') < 0;
  return isOlder && board.read(hostIdOfNode(context), fileKey(UPGRADE_DIR))?.type === 'directory';
}

function lacksManifest({ board }: Planning, context: NodeContext): boolean {
  return CONTROL_PLANE_COMPONENTS.some(
    (component) => board.read(hostIdOfNode(context), fileKey(manifestPath(component)))?.type === 'absent',
  );
}

interface Wanted {
  readonly traits: HostTraits;
  readonly component: (typeof CONTROL_PLANE_COMPONENTS)[number];
}

function manifestContent(
  { board, defaults, wide, release }: Planning,
  context: NodeContext,
  { traits, component }: Wanted,
): Content {
  const shared =
    component === 'etcd'
      ? restoredMember(wide, defaults, release.runsEtcdPatch && etcdOf(release).image)
      : clusterConfiguration(wide, defaults);
  return board.texts.contentOf(
    `${nodeRemarks(traits)}${nodeText(phaseConfiguration(context, traits))}---\n${sharedText(shared)}`,
  );
}
