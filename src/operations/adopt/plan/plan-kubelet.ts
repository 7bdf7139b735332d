import type { Action } from '../../../actions/action.ts';
import { fileKey } from '../../../facts/keys.ts';
import { KUBELET_CONF, KUBELET_CONFIG, KUBELET_FLAGS } from '../../../facts/kubernetes-paths.ts';
import type { Planned } from '../../../plan/plan.ts';
import { RUNTIME_SOCKET } from '../../../shell/ledger-shell.ts';
import { goal, means } from '../../../planners/board/step-types.ts';
import type { Turns } from '../../../planners/board/turns.ts';
import { apiServerOf, hostIdOfNode, isControlPlane } from '../../../planners/planning/planning.ts';
import { nodeText } from '../../../planners/documents/shared-text.ts';
import { KUBELET_UNIT, kubeletInputs } from '../../../planners/files/kubelet.ts';
import { fileOfNode } from '../../../planners/machine/file-of-node.ts';
import { endpointServer, type AdoptedNode, type Adoption } from './adoption.ts';
import { KUBELET_UNIT_PATH, isOfKubelet } from '../../../adoptable/plan/kubelet-paths.ts';
import { kubeletFlagsText, restartingKubelet } from './older-kubelets.ts';
import { serverGoals } from './plan-control-planes.ts';
import { wantedKubelet } from '../../../adoptable/plan/wanted-kubelet.ts';
import { addressesOf } from '../../../model/dual-stack.ts';

/**
 * Drafts kubewright's unit and kubeadm's files for one kubelet, and one restart. Containers keep running. After a power
 * cut, the kubelet starts with what is there. So the settings come first,
 * then the drop-in that names them, and the unit last.
 */
export function planKubelet(
  adoption: Adoption,
  node: AdoptedNode,
  turns: Turns,
  goals: readonly Planned<Action>[],
): void {
  const { planning } = adoption;
  const { board } = planning;
  const { context, found } = node;
  const hostId = hostIdOfNode(context);
  const write = (path: string, text: string) => {
    const now = board.read(hostId, fileKey(path));
    return goal(fileOfNode(planning, context, { path, text, mode: now?.type === 'file' ? now.mode : '644' }));
  };
  const own = goals.filter((each) => isOfKubelet(each) && each.action.kind !== 'unit');
  const isUnitFile = ({ action }: (typeof own)[number]): number =>
    Number('path' in action && action.path === KUBELET_UNIT_PATH);
  turns.add({
    id: `${found.name}/kubelet`,
    on: { hostId },
    ...restartingKubelet(context, "run the kubelet with kubewright's unit", [
      // From here on, the ledger has the unit, so that `--undo` restarts it.
      means({ kind: 'unit', unit: KUBELET_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }),
      write(
        KUBELET_CONFIG,
        nodeText({ ...wantedKubelet(planning, context), containerRuntimeEndpoint: `unix://${RUNTIME_SOCKET}` }),
      ),
      write(KUBELET_FLAGS, kubeletFlagsText(context, addressesOf(context.node).join(','))),
      // No fact shows with which kubeconfig a kubelet has started. One that runs with the new unit has the new one.
      ...serverGoals(
        board,
        context,
        KUBELET_CONF,
        isControlPlane(context) ? apiServerOf(context) : endpointServer(context),
      ),
      ...own.toSorted((a, b) => isUnitFile(a) - isUnitFile(b)),
      goal({
        kind: 'unit',
        unit: KUBELET_UNIT,
        want: 'running',
        inputs: kubeletInputs(planning.wide),
        onChange: 'restart',
      }),
    ]),
  });
}
