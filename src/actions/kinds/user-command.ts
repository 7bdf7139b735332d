import { clusterKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import { COMMANDS_DUE_ANNOTATION, type RolloutCommand } from '../../model/rollout.ts';
import type { FactKey } from '../../plan/fact.ts';
import { ADMIN_KUBECONFIG, kubectl, KUBECTL_CACHE } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { doneIf, type MeansKind, type Kind } from '../kind.ts';
import { withNode } from '../predict.ts';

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
  details: ({ run }) => ({ command: run }),
  advice: () => 'fix the cause, or correct the command in spec.rollout',
  lasts: ({ timeoutSeconds }) => ({ mostSeconds: timeoutSeconds }),
  script: (action) => ({ shell: commandShell(action) }),
};

const annotate = ({ node, isDue }: CommandsDueAction): string =>
  kubectl('annotate', 'node', node, '--overwrite', `${COMMANDS_DUE_ANNOTATION}${isDue ? '=true' : '-'}`);

export const commandsDueKey = (node: string): FactKey<View, boolean> =>
  clusterKey(
    `commands are due for ${node}`,
    ({ nodes }) => COMMANDS_DUE_ANNOTATION in (nodes[node]?.annotations ?? {}),
    String,
  );

export const commandsDueKind: Kind<CommandsDueAction> = {
  words: ({ node, isDue }) => `note that the commands after the return of ${node} ${isDue ? 'are due' : 'have run'}`,
  details: (action) => ({ command: annotate(action) }),
  progress: ({ node, isDue }, reading) => doneIf(reading.read(commandsDueKey(node)), (value) => value === isDue),
  script: (action) => ({ shell: annotate(action) }),
  predict: ({ node, isDue }, view) =>
    withNode(view, node, (now) => {
      const { [COMMANDS_DUE_ANNOTATION]: _mark, ...others } = now.annotations;
      const annotations = isDue ? { ...others, [COMMANDS_DUE_ANNOTATION]: 'true' } : others;
      return { ...now, annotations };
    }),
};
