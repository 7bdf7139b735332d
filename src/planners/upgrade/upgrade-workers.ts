import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import type { Turns } from '../board/turns.ts';
import type { Planning } from '../deploy/planning.ts';
import { CONTROL_PLANES } from '../board/step-types.ts';
import { batchesOf } from './batches.ts';
import type { WorkerState } from './batches.ts';
import { runsOtherKubelet } from './other-versions.ts';
import { upgradeKubelet } from './upgrade-kubelet.ts';

const ZONE = 'topology.kubernetes.io/zone';

const statesKey = clusterKey(
  'zones and states of the nodes',
  ({ nodes }): readonly (readonly [string, WorkerState])[] =>
    Object.values(nodes).map(({ name, labels, annotations, isReady }) => [name, { zone: labels[ZONE] ?? '', isReady, isDrained: DRAINED_ANNOTATION in annotations }]),
  (states) => `${states.length} nodes`,
);

/** Drafts the new kubelets of workers, one batch after another. A batch starts when every worker of the one before takes pods again. */
export function upgradeWorkers(planning: Planning, workers: readonly NodeContext[], turns: Turns, rollout: readonly RolloutGroup[]): void {
  const states = new Map(planning.board.read(undefined, statesKey));
  const todo = new Map(
    workers.filter((context) => runsOtherKubelet(planning, context) || states.get(context.node.name)?.isDrained === true).map((context) => [context.node.name as string, context]),
  );
  for (const batch of batchesOf(new Set(todo.keys()), rollout, states)) {
    const contexts = batch.flatMap((name) => todo.get(name) ?? []);
    turns.inBatches(contexts, contexts.length, (context, own) => upgradeKubelet(planning, context, { turns: own, pool: CONTROL_PLANES }));
  }
}
