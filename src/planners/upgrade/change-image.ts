import type { ComponentSettingsAction } from '../../actions/kinds/component-settings.ts';
import { etcdTagOf } from '../../facts/applied-copy.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { holdsCredential } from '../../facts/machine/credentials.ts';
import { imageIn } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import type { SomeStep } from '../board/step-handle.ts';
import type { Draft } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import { copyActions, versionsOn } from '../machine/applied-copy.ts';
import { changingManifest, withoutProof } from '../machine/step-rollback.ts';
import { manifestOn } from '../planning/needs-etcd-bridge.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { healthOf, servingProof } from '../settings/plan-components.ts';
import { commandIn } from '../settings/static-pod-manifest.ts';

interface ImageChange extends Pick<Draft, 'id' | 'title' | 'gates'>, Pick<ComponentSettingsAction, 'raisesEtcdTo'> {
  readonly component: ControlPlaneComponent;
  /** The new manifest. Undefined if the old one cannot be edited. */
  readonly text: string | undefined;
  /** The pod crashes. So its step waits neither for the old one after a failure, nor for an API server. */
  readonly isDown?: true;
  /** The etcd member may have no quorum until later steps have run. So it only has to stay alive. */
  readonly lacksQuorum?: true;
}

/** Drafts another manifest for one static pod, without kubeadm. If it does not work, the pod gets its old manifest back. */
export function changeImage(planning: Planning, context: NodeContext, turns: Turns, change: ImageChange): SomeStep {
  const { board } = planning;
  const { component, text, raisesEtcdTo, isDown, lacksQuorum, ...names } = change;
  const step = { ...names, exempt: isDown ? 'it is a cure' : 'its turn needs all other control planes' } as const;
  const program = CONTROL_PLANE_PROGRAMS[component];
  const [path, hostId] = [manifestPath(program), hostIdOfNode(context)];
  const [file, before] = [board.read(hostId, fileKey(path)), manifestOn(board, context.node.name, program)];
  if (file?.type !== 'file' || text === before) return undefined;
  const refuse = (why: string): SomeStep => turns.refuse(step.id, hostId, `${path} ${why}`);
  if (text === undefined)
    return refuse('has no image that kubewright can change. Compare it with that of another control plane');
  // The texts of a plan are shown and written to the journal.
  if (holdsCredential(before))
    return refuse(
      'contains a password, a token or a key, which kubewright writes into no plan. Remove it, then run the command again',
    );
  const command = commandIn(text, program) ?? [];
  const actions = changingManifest(context, {
    kind: 'component-settings',
    component: program,
    path,
    content: board.texts.add(text),
    was: { sha256: file.sha256, text: before },
    command,
    health: { ...healthOf(component, context, command), ...(lacksQuorum && { path: '/livez' }) },
    ...(raisesEtcdTo !== undefined && { raisesEtcdTo }),
    ...(isDown && { isDown }),
  });
  if (isDown) return turns.require({ ...step, on: { hostId }, actions: withoutProof(actions) });
  if (component !== 'etcd') return turns.require({ ...step, on: { hostId }, actions });
  const copy = copyActions(planning, context, { ...versionsOn(planning, context), etcdTag: etcdTagOf(imageIn(text)) });
  return turns.require({ ...step, on: { hostId }, actions: [...actions, ...copy, servingProof(context, planning)] });
}
