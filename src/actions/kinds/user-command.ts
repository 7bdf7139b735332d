import type { NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import { COMMANDS_DUE_ANNOTATION, type RolloutCommand } from '../../model/rollout.ts';
import type { FactKey } from '../../plan/fact.ts';
import { ADMIN_KUBECONFIG, KUBECTL_CACHE } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { editing } from '../edits/editing.ts';
import type { MeansKind, Kind } from '../kind.ts';

/** A command of `spec.rollout` for the turn of a node. */
export interface UserCommandAction extends RolloutCommand {
  readonly kind: 'user-command';
  readonly node: string;
}

/** Whether the Node says that the commands after its return are still to run. */
export interface CommandsDueAction {
  readonly kind: 'commands-due';
  readonly node: string;
  readonly isDue: boolean;
  /** Those on the node itself have run. */
  readonly isPartly?: true;
}

/** The command's own exit code must not pass for one of those that kubewright gives a meaning. */
function commandShell({ node, run, where, timeoutSeconds }: UserCommandAction): string {
  const variables = [
    'HOME=/root',
    `KUBEWRIGHT_NODE=${node}`,
    ...(where === 'node' ? [] : [`KUBECONFIG=${ADMIN_KUBECONFIG}`, `KUBECACHEDIR=${KUBECTL_CACHE}`]),
  ];
  return `code=0
timeout -k 10 ${limit(timeoutSeconds)} ${command('env', ...variables, 'sh', '-ec', run)} < /dev/null 2>&1 || code=$?
echo
case $code in
  0) ;;
  124 | 137) echo 'the command did not end in time'; exit 1 ;;
  *) echo "the command ended with exit code $code"; exit 1 ;;
esac`;
}

export const userCommandKind: MeansKind<UserCommandAction> = {
  words: ({ run }) => `run ${run.trim().replaceAll(/\s*\n\s*/g, '; ')}`,
  effects: { unguarded: 'the command belongs to the user' },
  details: ({ run }) => ({ command: run }),
  advice: () => 'fix the cause, or correct the command in spec.rollout',
  lasts: ({ timeoutSeconds }) => ({ mostSeconds: timeoutSeconds }),
  script: (action) => ({ shell: commandShell(action) }),
};

const PARTLY = 'control-plane';

function valueOf({ isDue, isPartly }: CommandsDueAction): string | null {
  if (!isDue) return null;
  return isPartly ? PARTLY : 'true';
}

/** Whether the commands on the node itself have run, and only those on a control plane are due. */
export const isPartlyDue = ({ annotations }: Pick<NodeFact, 'annotations'>): boolean =>
  annotations[COMMANDS_DUE_ANNOTATION] === PARTLY;

export const commandsDueKey = (node: string): FactKey<View, boolean> =>
  clusterKey(
    `commands are due for ${node}`,
    ({ nodes }) => COMMANDS_DUE_ANNOTATION in (nodes[node]?.annotations ?? {}),
    String,
  );

export const commandsDueKind: Kind<CommandsDueAction> = {
  words: ({ node, isDue, isPartly }) =>
    isPartly
      ? `note that the commands on ${node} itself have run`
      : `note that the commands after the return of ${node} ${isDue ? 'are due' : 'have run'}`,
  ...editing({
    goal: (action) => `${COMMANDS_DUE_ANNOTATION} of ${action.node} is ${valueOf(action) ?? 'deleted'}`,
    edits: (action) => [
      { edit: 'annotations', node: action.node, annotations: { [COMMANDS_DUE_ANNOTATION]: valueOf(action) } },
    ],
    awaitsWebhooks: true,
  }),
};
