import { describe, expect, it } from 'vitest';
import type { PlanStepJson } from '../../contract/plan.ts';
import type { EventBody, RunEvent } from '../../engine/events.ts';
import { estimateOf } from './estimate.ts';
import { forecast } from './forecast.ts';
import { stepHistoryOf } from './step-history.ts';
import { tellingTimeLeft } from './time-left.ts';

function step(id: string, needs: readonly string[] = [], more: Partial<PlanStepJson> = {}): PlanStepJson {
  const [node = '', title = ''] = id.split('/');
  const on = node === 'cluster' ? { anyOf: 'control-planes' } : { lane: node };
  return {
    id,
    on,
    title,
    why: '',
    needs: needs.map((need) => ({ step: need, when: 'succeeded' })),
    effect: {},
    actions: [],
    ...more,
  };
}

const doing = (...titles: readonly string[]): Partial<PlanStepJson> => ({
  actions: titles.map((title) => ({ kind: 'file', role: 'goal', title })),
});
const at = (ms: number, body: EventBody): RunEvent => ({ ...body, seq: 1, time: new Date(ms).toISOString() });

/** The events of a step that begins at 0. */
function ran({ id, title, actions }: PlanStepJson, ms: number): readonly RunEvent[] {
  const of = { step: id, title };
  const started = actions.map(({ title: what }, action) => at(0, { type: 'action.started', ...of, action, what }));
  return [at(0, { type: 'step.started', ...of }), ...started, at(ms, { type: 'step.finished', ...of, durationMs: ms })];
}

describe('the history', () => {
  it('takes the median of the same step on any node', () => {
    const { usualMs, runs } = stepHistoryOf([
      ran(step('w-1/join'), 10),
      ran(step('db/join'), 900),
      ran(step('w-2/join'), 20),
      [],
    ]);
    expect({ ms: usualMs(step('web/join')), runs }).toEqual({ ms: 20, runs: 3 });
  });

  it.each(['a', 'work', 'worker'])('knows the steps of a node whose name %s is also in other words', (name) => {
    const join = (node: string): PlanStepJson => step(`${node}/join`, [], { title: 'join as a worker' });
    expect(stepHistoryOf([ran(join('w-1'), 10)]).usualMs(join(name))).toBe(10);
  });

  it('prefers steps with the same actions, whatever their versions', () => {
    const { usualMs } = stepHistoryOf(
      [1, 2]
        .map(() => ran(step('w-1/prepare', [], doing('install kubelet 1.36.3', 'write a')), 60_000))
        .concat([ran(step('w-1/prepare', [], doing('write a')), 500)]),
    );
    expect(
      [doing('write a'), doing('install kubelet 1.37.12', 'write a'), doing('write b')].map((more) =>
        usualMs(step('w-9/prepare', [], more)),
      ),
    ).toEqual([500, 60_000, 60_000]);
  });

  it('counts the wait at a gate, and no failed step', () => {
    const waited = [
      at(-5000, { type: 'step.waiting', step: 'cp-2/join', title: 'join', why: 'etcd' }),
      ...ran(step('cp-2/join'), 1000),
    ];
    const failed = [
      at(0, {
        type: 'step.failed',
        step: 'cp-2/drain',
        title: 'drain',
        code: 'step-failed',
        message: '',
        hint: '',
        details: [],
      }),
    ];
    const { usualMs } = stepHistoryOf([waited, failed]);
    expect([usualMs(step('cp-3/join')), usualMs(step('cp-3/drain'))]).toEqual([6000, undefined]);
  });
});

it.each<[string, readonly PlanStepJson[], number]>([
  ['nodes work side by side', [step('a/x'), step('b/x'), step('cluster/x'), step('cluster/y')], 10],
  ['a step for any control plane needs a free one', [step('cp-1/x'), step('cluster/x'), step('cluster/y')], 20],
  ['a node runs one step at a time', [step('a/x'), step('a/y')], 20],
  ['a step waits for its needs', [step('a/x'), step('b/x', ['a/x']), step('c/x', ['a/x', 'b/x'])], 30],
  ['a later step uses a node that is idle', [step('a/x'), step('b/x', ['a/x']), step('b/y')], 20],
  [
    'steps that take the same thing down take turns',
    ['a/x', 'b/x'].map((id) => step(id, [], { takesDown: ['etcd'] })),
    20,
  ],
  ['32 steps run at once', Array.from({ length: 1000 }, (_, index) => step(`w-${index}/x`)), 320],
])('in a forecast, %s', (_rule, steps, durationMs) => {
  expect(forecast({ steps, controlPlanes: ['cp-1', 'cp-2'] }, () => 10).durationMs).toBe(durationMs);
});

describe('an estimate', () => {
  const history = stepHistoryOf([[...ran(step('w-1/prepare'), 30_000), ...ran(step('w-1/join'), 10_000)]]);
  const steps = [step('w-2/prepare'), step('w-2/join', ['w-2/prepare']), step('w-3/prepare')];

  it('says how many steps never ran, and is absent if most did not', () => {
    expect(estimateOf([...steps, step('w-2/label')], [], history)).toMatchObject({
      durationMs: 40_000,
      runs: 1,
      unknownSteps: 1,
    });
    expect(estimateOf([step('w-2/join'), step('w-2/label'), step('w-2/taint')], [], history)).toBeUndefined();
  });

  it('counts down with the steps that end, also if they are slower than usual, until one fails', () => {
    const tell = tellingTimeLeft({ steps, estimate: estimateOf(steps, [], history) }, []);
    const finished = (id: string): EventBody => ({ type: 'step.finished', step: id, title: '', durationMs: 0 });
    const events = [
      at(0, { type: 'run.started', steps: 3 }),
      at(0, { type: 'step.started', step: 'w-2/prepare', title: '' }),
      at(25_000, finished('w-3/prepare')),
      at(90_000, finished('w-2/prepare')),
      at(91_000, { type: 'step.skipped', step: 'w-3/join', title: '', because: '' }),
      at(95_000, finished('w-2/join')),
    ];
    expect(events.map(tell).map((event) => ('leftMs' in event ? event.leftMs : undefined))).toEqual([
      40_000,
      undefined,
      15_000,
      10_000,
      undefined,
      undefined,
    ]);
    const late = tellingTimeLeft({ steps, estimate: estimateOf(steps, [], history) }, []);
    expect([events[1]!, at(80_000, finished('w-3/prepare'))].map(late).at(-1)).not.toHaveProperty('leftMs');
    const more = [...steps, { ...steps[0]!, id: 'w-2/new', actions: [] }];
    const unsure = tellingTimeLeft({ steps: more, estimate: estimateOf(more, [], history) }, []);
    expect(events.map(unsure).filter((event) => 'leftMs' in event)).toEqual([]);
  });
});
