import { expect, it } from 'vitest';
import { actionKinds } from '../../src/actions/kinds.ts';
import { planDeploy } from '../../src/planners/deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../../src/planners/testing/any-cluster.ts';
import { bareMachines, inputFor } from '../../src/planners/testing/deploy-input.ts';
import { KINDS_AFTER_DEPLOYMENT, KINDS_ELSEWHERE } from './contract-kinds.ts';

it('lists every kind of action that a deployment lacks', () => {
  const cluster = clusterOf(plainEntry);
  const deployed = planDeploy(inputFor(cluster, bareMachines(cluster))).plan.steps.flatMap(({ actions }) =>
    actions.map(({ action }) => action.kind),
  );
  expect([...new Set([...deployed, ...KINDS_AFTER_DEPLOYMENT, ...KINDS_ELSEWHERE])].toSorted()).toEqual(
    actionKinds.toSorted(),
  );
});
