import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withCluster, withNode } from '../predict.ts';
import { awaitRollout, rolloutShell, type FollowsRollouts } from './rollout-shell.ts';

/** Nodes that must be Ready. This is a goal, because a cluster with a node that is not Ready is not as desired. */
export interface NodesReadyAction {
  readonly kind: 'nodes-ready';
  readonly nodes: readonly string[];
  /** The wait fails if no further node gets Ready for this long. */
  readonly deadlineSeconds: number;
}

/** A Deployment or DaemonSet whose pods are all new and Ready, except on nodes that are down. */
export interface RolledOutAction extends FollowsRollouts {
  readonly kind: 'rolled-out';
  /** `namespace/Kind/name`. */
  readonly workload: string;
  /** The rollout may stand still for this long. */
  readonly deadlineSeconds: number;
}

const MOST_LISTED = 10;

export const nodesReadyKind: Kind<NodesReadyAction> = {
  words: ({ nodes }) =>
    `wait until ${nodes.length > MOST_LISTED ? nameRanges(nodes) : nodes.join(', ')} ${nodes.length === 1 ? 'is' : 'are'} Ready`,
  effects: { onlyWaits: true },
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
  lasts: () => ({ followsProgress: true }),
  script: ({ nodes, deadlineSeconds }) => ({
    shell: shellFile('actions/kinds/nodes-ready.sh', {
      values: { AWAITED_NODES: nodes.join(' '), STILL_SECONDS: deadlineSeconds },
      shell: { KUBECTL: kubectl(timeFlag('--request-timeout', 30)) },
    }),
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
  effects: {
    onlyWaits: true,
    untriedWrites: 'the action goes on without them',
  },
  details: ({ workload }) => {
    const [namespace, resource] = resourceOf(workload);
    return { command: kubectl('-n', namespace, 'get', resource) };
  },
  progress: ({ workload }, reading) =>
    doneIf(
      reading.read(
        clusterKey(`rollout of ${workload}`, ({ workloads }) => workloads[workload]?.isRolledOut ?? false, String),
      ),
    ),
  lasts: () => ({ followsProgress: true }),
  script: (action) => {
    const { workload, deadlineSeconds } = action;
    const [namespace] = resourceOf(workload);
    return {
      shell: `${rolloutShell(action)}
${awaitRollout(workload, deadlineSeconds)} ||
  { ${kubectl('-n', namespace, 'get', 'events', '--sort-by=.lastTimestamp')} | tail -n 12; exit 1; }
[ -n "$workload_line" ] || { echo 'it does not exist'; exit 1; }`,
    };
  },
  predict: ({ workload }, view) =>
    withCluster(view, ({ workloads }) =>
      workloads[workload] === undefined
        ? {}
        : { workloads: { ...workloads, [workload]: { ...workloads[workload], isRolledOut: true } } },
    ),
};
