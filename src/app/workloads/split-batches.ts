import { isDrainBatch } from '../../actions/kinds/drain-batch.ts';
import { nodeDrainedKind, type NodeDrainedAction } from '../../actions/kinds/node-drained.ts';
import { whyNotTogether } from '../../facts/workloads/judge-batch.ts';
import { Places } from '../../facts/workloads/placement.ts';
import type { WorkloadFacts } from '../../facts/workloads/workload-facts.ts';
import { WorkloadIndex } from '../../facts/workloads/workload-index.ts';
import { whyOf } from '../../planners/board/draft-board.ts';
import { goal, type DeployPlan, type DeployStep } from '../../planners/board/step-types.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { nodeEffectsOf } from '../../actions/kinds.ts';

type Drains = readonly NodeDrainedAction[];

const nodeOf = ({ id }: DeployStep): string => id.slice(0, id.indexOf('/'));
const namesOf = (drains: Drains): string => nameRanges(drains.map(({ node }) => node));

/** Halves each batch whose drain could never end, as often as needed. The planners know no pods. */
export function splitBatches(plan: DeployPlan, facts: WorkloadFacts, say: (line: string) => void): DeployPlan {
  let places: Places | undefined;
  let { steps } = plan;
  const split = (step: DeployStep, isPart: boolean): void => {
    const drains = step.actions.map(({ action }) => action);
    if (!isDrainBatch(drains)) return;
    places ??= new Places(new WorkloadIndex(facts), facts.nodes);
    const why = whyNotTogether(drains, places);
    if (why === undefined) return;
    if (!isPart) say(`kubewright drains ${namesOf(drains)} in smaller batches, because ${why}`);
    const halved = halve(steps, step, drains);
    steps = halved.steps;
    for (const half of halved.halves) split(half, true);
  };
  for (const step of plan.steps) split(step, false);
  return steps === plan.steps ? plan : { ...plan, steps };
}

/** The drain of the second half waits until the first half is back, and the work on its nodes waits for that drain. */
function halve(
  steps: readonly DeployStep[],
  whole: DeployStep,
  drains: Drains,
): Record<'steps' | 'halves', readonly DeployStep[]> {
  const early = drains.slice(0, Math.ceil(drains.length / 2));
  const start = steps.findIndex(({ id }) => id === whole.id);
  const following = steps.slice(start + 1);
  const returns = early.flatMap(({ node }) => following.find((step) => uncordons(step, node)) ?? []);
  const end = following.findLastIndex((step) => returns.includes(step)) + 1;
  const first = partOf(whole, early);
  const needs = [first, ...returns].map(({ id }) => ({ step: id, when: 'succeeded' }) as const);
  const second = { ...partOf(whole, drains.slice(early.length)), needs };
  const late = new Set(drains.slice(early.length).map(({ node }) => node));
  const rest = following.map((step) =>
    late.has(nodeOf(step))
      ? { ...step, needs: step.needs.map((need) => (need.step === whole.id ? { ...need, step: second.id } : need)) }
      : step,
  );
  return { steps: [...steps.slice(0, start), first, ...rest.toSpliced(end, 0, second)], halves: [first, second] };
}

const uncordons = ({ actions }: DeployStep, node: string): boolean =>
  nodeEffectsOf(actions).some((effect) => effect.does === 'returns' && effect.node === node);

function partOf(whole: DeployStep, drains: Drains): DeployStep {
  return {
    ...whole,
    id: whole.id.replace(nodeOf(whole), drains[0]?.node ?? ''),
    title: `drain ${namesOf(drains)}`,
    why: whyOf(drains.map(nodeDrainedKind.words)),
    actions: drains.map(goal),
  };
}
