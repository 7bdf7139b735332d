import { expect, it } from 'vitest';
import { predictedNode } from '../../actions/predict.ts';
import { known } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { goal } from '../../planners/board/step-types.ts';
import { UNWATCHED } from '../../sim/deployment.ts';
import { encodeAnswers } from '../../sim/encode-answers.ts';
import { asLines } from '../../util/progress.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import type { ApplyOutcome } from '../run/apply-cluster.ts';
import { readingHost } from '../testing/reading-host.ts';
import type { Operation } from './operation.ts';
import { runOperation, warnIfDoomed } from './run-operation.ts';
import { OF_CURE, OF_RESTORE } from '../consents/harms.ts';

const via = toHostId('cp-1');
const cordon = {
  on: { anyOf: 'control-plane' },
  actions: [goal({ kind: 'node-cordon', node: 'w-1', isCordoned: true })],
};

function planOf(
  steps: readonly object[],
  json: object = {},
  intends: RunnablePlan['intends'] = [],
): Promise<RunnablePlan> {
  const nodes = { 'w-1': predictedNode('w-1', { isControlPlane: false }) };
  const snapshot = { hosts: {}, cluster: known({ via, nodes, configMaps: {} }) };
  const planned = { plan: { steps, texts: {} }, json: { steps, ...json }, refused: [], snapshot, intends };
  return Promise.resolve(planned as unknown as RunnablePlan);
}

/** What happens on a cluster with a webhook for Nodes that is down. */
async function eventsOf(operation: Operation<RunnablePlan>): Promise<readonly string[]> {
  const events: string[] = [];
  const host = readingHost('cp-1', (_script, topic) => {
    events.push('asked');
    return encodeAnswers(topic, () => 'failed calling webhook "nodes.example.com"');
  });
  await runOperation(
    operation,
    { show: () => undefined, agrees: () => Promise.resolve(true), watch: () => UNWATCHED, onProgress: () => undefined },
    {
      fleet: new Map([[via, host]]),
      signal: new AbortController().signal,
      applyCluster: () => {
        events.push('ran');
        return Promise.resolve({
          result: 'succeeded',
          exitCode: 0,
          stepsRun: 1,
          failed: [],
        } as unknown as ApplyOutcome);
      },
    },
  ).catch((error: unknown) => events.push((error as Error).message));
  return events;
}

const REJECTS = 'the cluster rejects changes that this plan needs';

it('asks the cluster before the first change', async () =>
  expect(await eventsOf({ command: 'node drain', plan: () => planOf([cordon]) })).toEqual([
    'asked',
    `${REJECTS}; nothing was changed`,
  ]));

it.each([
  [
    'failed calling webhook "nodes.example.com"',
    [
      `warning: this plan would not run: ${REJECTS}`,
      expect.stringContaining('Node w-1'),
      expect.stringMatching(/^ {2}fix: /),
    ],
  ],
  [undefined, []],
])('tells of a refusal when it only shows a plan: %s', async (rejection, expected) => {
  const lines: string[] = [];
  const fleet = new Map([[via, readingHost('cp-1', (_script, topic) => encodeAnswers(topic, () => rejection))]]);
  const { signal } = new AbortController();
  await warnIfDoomed(
    await planOf([cordon]),
    { fleet, signal },
    asLines((line) => lines.push(line)),
  );
  expect(lines).toEqual(expected);
});

it('makes no dry run for a plan without changes', async () =>
  expect(await eventsOf({ command: 'apply', plan: () => planOf([]) })).toEqual(['ran']));

it.each([
  ['restore', OF_RESTORE],
  ['recover', OF_CURE],
])('does not ask before %s', async (command, intends) =>
  expect(await eventsOf({ command, plan: () => planOf([cordon], {}, intends) })).toEqual(['ran']),
);

it('asks only after a repair', async () =>
  expect(
    await eventsOf({
      command: 'apply',
      plan: () => planOf([cordon], { isRepair: true }, OF_CURE),
      planRest: () => planOf([cordon]),
    }),
  ).toEqual(['ran', 'asked', `a repair has run, and the rest stopped: ${REJECTS}; nothing else was changed`]));
