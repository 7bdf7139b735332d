import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import type { Word } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster, withNode } from '../predict.ts';

/** Nodes that must be Ready. This is a goal, because a cluster with a node that is not Ready is not as desired. */
export interface NodesReadyAction {
  readonly kind: 'nodes-ready';
  readonly nodes: readonly string[];
  readonly deadlineSeconds: number;
}

/** A Deployment or DaemonSet whose pods are all new and Ready. */
export interface RolledOutAction {
  readonly kind: 'rolled-out';
  /** `namespace/Kind/name`. */
  readonly workload: string;
  readonly deadlineSeconds: number;
}

export const nodesReadyKind: Kind<NodesReadyAction> = {
  words: ({ nodes }) => `wait until ${nodes.join(', ')} ${nodes.length === 1 ? 'is' : 'are'} Ready`,
  details: ({ nodes, deadlineSeconds }) => ({
    command: kubectl('wait', '--for=condition=Ready', `--timeout=${deadlineSeconds}s`, 'node', ...nodes),
  }),
  progress: ({ nodes: wanted }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `nodes not Ready of ${wanted.join(' ')}`,
          ({ nodes }) => wanted.filter((name) => nodes[name]?.isReady !== true),
          (names) => names.join(' ') || 'none',
        ),
      ),
      (value) => value.length === 0,
    ),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  onlyWaits: true,
  script: ({ nodes, deadlineSeconds }) => ({
    shell:
      `${kubectl('wait', '--for=condition=Ready', timeFlag('--timeout', deadlineSeconds), 'node', ...nodes)} || ` +
      `{ ${kubectl('describe', 'nodes', ...nodes)} | grep -A 12 '^Conditions' ; exit 1; }`,
  }),
  predict: ({ nodes: wanted }, view) =>
    wanted.reduce((before, name) => withNode(before, name, (now) => ({ ...now, isReady: true })), view),
};

/** Splits `namespace/Kind/name` into the namespace and `kind/name`, as kubectl needs them. */
export function resourceOf(workload: string): readonly [namespace: string, resource: string] {
  const [namespace = '', kind = '', name = ''] = workload.split('/');
  return [namespace, `${kind.toLowerCase()}/${name}`];
}

export const rolledOutKind: Kind<RolledOutAction> = {
  words: ({ workload }) => `wait until ${workload} is rolled out`,
  details: ({ workload, deadlineSeconds }) => ({ command: rolloutCommand(workload, `--timeout=${deadlineSeconds}s`) }),
  progress: ({ workload }, reading) =>
    doneIf(
      reading.read(
        clusterKey(`rollout of ${workload}`, ({ workloads }) => workloads[workload]?.isRolledOut ?? false, String),
      ),
    ),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  onlyWaits: true,
  script: ({ workload, deadlineSeconds }) => {
    const [namespace] = resourceOf(workload);
    return {
      shell:
        `${awaitRollout(workload, deadlineSeconds)} || { ${kubectl('-n', namespace, 'get', 'pods', '-o', 'wide')}; ` +
        `${kubectl('-n', namespace, 'get', 'events', '--sort-by=.lastTimestamp')} | tail -n 15; exit 1; }`,
    };
  },
  predict: ({ workload }, view) =>
    withCluster(view, ({ workloads }) =>
      workloads[workload] === undefined
        ? {}
        : { workloads: { ...workloads, [workload]: { ...workloads[workload], isRolledOut: true } } },
    ),
};

/**
 * kubectl fails at once for a Deployment that has made no progress for ten minutes.
 * A replica that had to wait that long for its node still starts, so only the limit of the action ends the wait.
 */
function awaitRollout(workload: string, seconds: number): string {
  return `rolled_out() {
  left=${limit(seconds)}; end=$(($(date +%s) + left))
  until { why=$(${rolloutCommand(workload, { shell: '"--timeout=${left}s"' })} 2>&1 >&3); } 3>&1; do
    case $why in *'exceeded its progress deadline'*) sleep 1; left=$((end - $(date +%s))) ;; *) left=0 ;; esac
    [ "$left" -gt 0 ] || { printf '%s\\n' "$why"; return 1; }
  done
}
rolled_out`;
}

function rolloutCommand(workload: string, timeout: Word): string {
  const [namespace, resource] = resourceOf(workload);
  return kubectl('-n', namespace, 'rollout', 'status', resource, timeout);
}
