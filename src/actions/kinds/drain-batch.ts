import { AWAIT_COREDNS, PATIENCE_SECONDS } from '../../addons/actions/addon-rollouts-shell.ts';
import { DNS_APP, SYSTEM_LABEL } from '../../model/system-pods.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { OWN_WORDS } from '../../util/own-words.ts';
import type { Action } from '../action.ts';
import { drainCommand } from './evict-shell.ts';
import { beginShell, cordonWrite, drainShell, markShell, type NodeDrainedAction } from './node-drained.ts';
import { listPods } from './node-pods-shell.ts';

/** Whether these actions of a step run at the same time. A control plane runs only one step at a time. */
export const isDrainBatch = (actions: readonly Action[]): actions is readonly NodeDrainedAction[] =>
  actions.length > 1 && actions.every(({ kind }) => kind === 'node-drained');

/** The shell of each action. The first one does all the work, and each ends with the result of its own node. */
export function batchShells(drains: readonly NodeDrainedAction[]): readonly string[] {
  const work = shellFile('actions/kinds/drain-batch.sh', {
    values: { BATCH_SIZE: drains.length, OWN_WORDS },
    shell: { NODE_FUNCTIONS: drains.map(functionsOf).join('\n') },
  });
  return drains.map((_drain, index) => {
    const failed = `"$KW_IN/batch/${index}/failed"`;
    return `${index === 0 ? work : ''}\n[ ! -e ${failed} ] || { cat ${failed}; exit 1; }`;
  });
}

const DNS_PODS = `${SYSTEM_LABEL}=${DNS_APP}`;

function functionsOf(drain: NodeDrainedAction, index: number): string {
  const { node, keepsSystemPods } = drain;
  return `cordon_${index}() {
${beginShell(node)}
echo "$end" > "$KW_IN/end"
${cordonWrite(node, true).command}
${keepsSystemPods === true ? ':' : listPods(node, DNS_PODS)} > "$KW_IN/dns"
}
move_dns_${index}() {
grep -q ' owned ' "$KW_IN/dns" || return 0
${AWAIT_COREDNS}
${drainCommand({ ...drain, keeps: [] }, `--pod-selector=${DNS_PODS}`, timeFlag('--timeout', PATIENCE_SECONDS))} || :
}
drain_${index}() {
end=$(cat "$KW_IN/end")
${drainShell(drain)}
}
reopen_${index}() {
[ -e "$KW_IN/end" ] || return 0
[ "$(cat "$KW_IN/end")" = cordoned-before ] || ${cordonWrite(node, false).command}
${markShell(node, '')}
}`;
}
