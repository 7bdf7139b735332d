import type { Action } from '../../actions/action.ts';
import { fileKey } from '../../facts/keys.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { fileOfNode } from './file-of-node.ts';
import { HOSTS_FILE, hostsText, withLocalhost } from '../files/system.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';

/**
 * The file is edited, not replaced. If its text was not observed (it is too long, or not text),
 * the machine is not prepared.
 */
export function isHostsFileUnseen(planning: Planning, context: NodeContext): boolean {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  return now === undefined || (now.type !== 'absent' && (now.type !== 'file' || now.text === undefined));
}

export function hostsActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  const text = now?.type === 'file' ? (now.text ?? '') : '';
  return [
    goal(
      fileOfNode(planning, context, {
        path: HOSTS_FILE,
        mode: now?.type === 'file' ? now.mode : '644',
        text: hostsText(withLocalhost(text), context.wide.endpoint),
      }),
    ),
    ...CLOUD_HOSTS_TEMPLATES.flatMap((path) => templateActions(planning, context, path)),
  ];
}

/** Adds the endpoint's line to the template from which cloud-init may write `/etc/hosts` at the next boot. */
function templateActions(planning: Planning, context: NodeContext, path: string): readonly Planned<Action>[] {
  const now = planning.board.read(hostIdOfNode(context), fileKey(path));
  if (now?.type !== 'file' || now.text === undefined) return [];
  return [
    goal(fileOfNode(planning, context, { path, mode: now.mode, text: hostsText(now.text, context.wide.endpoint) })),
  ];
}
