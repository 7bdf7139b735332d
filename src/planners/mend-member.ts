import { fileKey } from '../facts/keys.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../facts/kubernetes-paths.ts';
import type { HostTraits } from '../facts/host-traits.ts';
import type { NodeContext } from '../model/cluster.ts';
import type { Content } from '../plan/plan.ts';
import { nodeRemarks, phaseConfiguration } from './documents/kubeadm-node.ts';
import { clusterConfiguration, restoredMember } from './documents/kubeadm-shared.ts';
import { nodeText, sharedText } from './documents/shared-text.ts';
import { proxyStep } from './endpoint.ts';
import { prepareStep } from './prepare.ts';
import type { Scene } from './scene.ts';
import { joinStateOf, laneOfNode, traitsOf } from './scene.ts';
import { CONTROL_PLANES, after, goal } from './step-types.ts';
import { hasOtherVersion } from './upgrade/other-versions.ts';

const manifestsStep = (node: string): string => `${node}/manifests`;
const registerStep = (node: string): string => `${node}/register`;
const markStep = (node: string): string => `${node}/mark`;

/** The steps that repair a damaged member. */
export const mendSteps = (node: string): readonly string[] => [manifestsStep(node), registerStep(node), markStep(node)];

/** Drafts the repair of things that a member has lost since it joined: manifests of its static pods, its Node object, or its mark as a control plane. */
export function planMending(scene: Scene, context: NodeContext): void {
  const { node } = context;
  const { board } = scene;
  const traits = traitsOf(scene, context);
  if (traits === undefined || joinStateOf(scene, context) !== 'joined') return;
  const on = { lane: laneOfNode(context) } as const;
  const isControlPlane = node.role === 'control-plane';
  if (isControlPlane && hasOtherVersion(scene) && lacksManifest(scene, context))
    board.refuse(manifestsStep(node.name), on.lane, 'it lacks a manifest, and kubewright would write it for the new version at once. Run apply with the old version first');
  else if (isControlPlane)
    board.add({
      id: manifestsStep(node.name),
      title: 'write missing manifests again',
      on,
      needs: after(prepareStep(node.name)),
      actions: CONTROL_PLANE_COMPONENTS.map((component) => goal({ kind: 'kubeadm-manifest', component, config: manifestContent(scene, context, { traits, component }) })),
    });
  board.add({
    id: registerStep(node.name),
    title: 'register the node again',
    on,
    needs: after(proxyStep(node.name), manifestsStep(node.name)),
    actions: [goal({ kind: 'node-registered', node: node.name, hasFlannel: scene.parts.network.leftovers?.links?.includes('cni0') === true })],
  });
  if (isControlPlane)
    board.add({
      id: markStep(node.name),
      title: 'mark the node as a control plane',
      on: { anyOf: CONTROL_PLANES },
      needs: after(registerStep(node.name)),
      actions: [goal({ kind: 'control-plane-marked', node: node.name })],
    });
}

function lacksManifest({ board }: Scene, context: NodeContext): boolean {
  return CONTROL_PLANE_COMPONENTS.some((component) => board.read(laneOfNode(context), fileKey(manifestPath(component)))?.type === 'absent');
}

interface Wanted {
  readonly traits: HostTraits;
  readonly component: (typeof CONTROL_PLANE_COMPONENTS)[number];
}

function manifestContent({ board, defaults, wide }: Scene, context: NodeContext, { traits, component }: Wanted): Content {
  const shared = component === 'etcd' ? restoredMember(wide, defaults) : clusterConfiguration(wide, defaults);
  return board.texts.contentOf(`${nodeRemarks(traits)}${nodeText(phaseConfiguration(context, traits))}---\n${sharedText(shared)}`);
}
