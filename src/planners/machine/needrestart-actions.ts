import type { Action } from '../../actions/action.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal } from '../board/step-types.ts';
import type { NodeFile } from '../documents/patches.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { fileOfNode } from './file-of-node.ts';

const MAIN_FILE = '/etc/needrestart/needrestart.conf';

const EXCEPTIONS: NodeFile = {
  path: '/etc/needrestart/conf.d/kubewright.conf',
  mode: '644',
  text: `# Written by kubewright. needrestart lists these services, and does not restart them.
$nrconf{override_rc}{qr(^(kubewright-.*|kubelet|containerd)\\.service$)} = 0;
`,
};

/**
 * After unattended upgrades, Ubuntu's needrestart restarts services on all nodes in the same hour.
 * A running step is a service too, so this comes before the step waits for apt.
 */
export function needrestartActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { board, defaults } = planning;
  board.look({ probe: 'file', path: MAIN_FILE, text: false }, { probe: 'file', path: EXCEPTIONS.path, text: true });
  const isNeeded =
    defaults.has('no-needrestart') && board.read(hostIdOfNode(context), fileKey(MAIN_FILE))?.type === 'file';
  return isNeeded ? [goal(fileOfNode(planning, context, EXCEPTIONS))] : [];
}
