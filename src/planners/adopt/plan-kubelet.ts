import type { Action } from '../../actions/action.ts';
import { fileKey } from '../../facts/keys.ts';
import { KUBELET_CONF, KUBELET_CONFIG, KUBELET_FLAGS } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { goal, means } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import type { Fields } from '../changes/read-yaml.ts';
import { apiServerOf, hostIdOfNode, isControlPlane, traitsOf } from '../deploy/planning.ts';
import type { Planning } from '../deploy/planning.ts';
import { kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { nodeText } from '../documents/shared-text.ts';
import { KUBELET_UNIT, kubeletInputs } from '../files/kubelet.ts';
import { ownKubeletSettings } from '../files/patches.ts';
import { fileOfNode } from '../machine/file-of-node.ts';
import { mergePatch } from '../settings/merge-patch.ts';
import { endpointServer } from './adoption.ts';
import type { AdoptedNode, Adoption } from './adoption.ts';
import { KUBELET_UNIT_PATH, isOfKubelet } from './kubelet-paths.ts';
import { kubeletFlagsText, restartingKubelet } from './older-kubelets.ts';
import { serverGoals } from './plan-control-planes.ts';

/** The settings that the file gives the kubelet of this node. */
export function wantedKubelet(planning: Pick<Planning, 'board' | 'wide' | 'defaults'>, context: NodeContext): Fields {
  const traits = traitsOf(planning, context);
  const own = traits === undefined ? {} : ownKubeletSettings(context.node.kubeletConfig.openFor(context.node.name), traits);
  return mergePatch(kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields, own);
}

/**
 * Drafts kubewright's unit and kubeadm's files for one kubelet, and one restart. Containers keep running. After a power cut, the kubelet starts with what is
 * there. So the settings come first, then the drop-in that names them, and the unit last.
 */
export function planKubelet(adoption: Adoption, node: AdoptedNode, turns: Turns, goals: readonly Planned<Action>[]): void {
  const { planning } = adoption;
  const { board } = planning;
  const { context, found } = node;
  const hostId = hostIdOfNode(context);
  const write = (path: string, text: string) => {
    const now = board.read(hostId, fileKey(path));
    return goal(fileOfNode(planning, context, { path, text, mode: now?.type === 'file' ? now.mode : '644' }));
  };
  const own = goals.filter((each) => isOfKubelet(each) && each.action.kind !== 'unit');
  const isUnitFile = ({ action }: (typeof own)[number]): number => Number('path' in action && action.path === KUBELET_UNIT_PATH);
  turns.add({
    id: `${found.name}/kubelet`,
    on: { hostId },
    ...restartingKubelet(context, "run the kubelet with kubewright's unit", [
      // From here on, the ledger has the unit, so that `--undo` restarts it.
      means({ kind: 'unit', unit: KUBELET_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }),
      write(KUBELET_CONFIG, nodeText({ ...wantedKubelet(planning, context), containerRuntimeEndpoint: `unix://${RUNTIME_SOCKET}` })),
      write(KUBELET_FLAGS, kubeletFlagsText(context, found.address)),
      // No fact shows with which kubeconfig a kubelet has started. One that runs with the new unit has the new one.
      ...serverGoals(board, context, KUBELET_CONF, isControlPlane(context) ? apiServerOf(context) : endpointServer(context)),
      ...own.toSorted((a, b) => isUnitFile(a) - isUnitFile(b)),
      goal({ kind: 'unit', unit: KUBELET_UNIT, want: 'running', inputs: kubeletInputs(planning.wide), onChange: 'restart' }),
    ]),
  });
}
