import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import type { SomeStep } from '../board/step-handle.ts';
import type { Turns } from '../board/turns.ts';
import { withValue } from '../documents/yaml-edit.ts';
import { etcdOfRollback, manifestOn } from '../planning/needs-etcd-bridge.ts';
import type { Planning } from '../planning/planning.ts';
import { changeImage } from './change-image.ts';

/** Drafts the earlier image for one static pod, if it has a newer one. Its flags stay. */
export function rollBackPod(
  planning: Planning,
  context: NodeContext,
  turns: Turns,
  pod: { readonly component: ControlPlaneComponent; readonly isDown?: true },
): SomeStep {
  const { board, release } = planning;
  const program = CONTROL_PLANE_PROGRAMS[pod.component];
  const manifest = manifestOn(board, context.node.name, program);
  const image = program === 'etcd' ? etcdOfRollback(release).image : release.images[program];
  const version = imageVersion(image);
  if (compareVersions(imageVersion(imageIn(manifest)), version) <= 0) return undefined;
  return changeImage(planning, context, turns, {
    ...pod,
    id: `${context.node.name}/roll-back-${program}`,
    title: `roll back ${program} to ${program === 'etcd' ? '' : 'v'}${version}`,
    text: withValue(manifest, 'spec.containers.0.image', image),
  });
}
