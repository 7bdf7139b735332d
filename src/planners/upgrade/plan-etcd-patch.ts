import type { NodeContext } from '../../model/cluster.ts';
import { after, ofNodes, type DraftNeed, type StepHandle } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import type { Preparation } from '../machine/prepare.ts';
import { offerPatchSnapshot } from '../nodes/save-etcd.ts';
import { joinedControlPlanes, servingNodes, type Planning } from '../planning/planning.ts';
import { bridgeEtcd } from './bridge-etcd.ts';
import { isEtcdNamed, lacksNewEtcd, upgradeEtcd } from './change-etcd.ts';

/**
 * Drafts the etcd that the cluster file names, for one member after another. Returns the last step.
 * Without the key, only an upgrade of Kubernetes changes a member.
 */
export function planEtcdPatch(
  planning: Planning,
  contexts: readonly NodeContext[],
  { before, prepared }: { readonly before: readonly DraftNeed[]; readonly prepared: ReadonlyMap<string, Preparation> },
): readonly StepHandle[] {
  if (!isEtcdNamed(planning)) return [];
  const controlPlanes = joinedControlPlanes(planning, contexts);
  if (!controlPlanes.some((context) => lacksNewEtcd(planning, context))) return [];
  const ready = after(...ofNodes(prepared, controlPlanes).flatMap(({ machine, images }) => [machine, images]));
  const saved = offerPatchSnapshot(planning, controlPlanes, [...before, ...ready]);
  const turns = new Turns(planning.board, { needs: after(saved), controlPlanes: servingNodes(controlPlanes) });
  // An adopted cluster may have the previous minor version.
  for (const context of controlPlanes) bridgeEtcd(planning, context, turns);
  for (const context of controlPlanes) upgradeEtcd(planning, context, controlPlanes, turns);
  return turns.last();
}
