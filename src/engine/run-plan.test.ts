import { describe, expect, it } from 'vitest';
import { AppError } from '../errors/app-error.ts';
import { type Need } from '../plan/plan.ts';
import type { RunEvent } from './events.ts';
import { runPlan } from './run-plan.ts';
import { FakeWorld, fakeStep } from './testing/fake-world.ts';
import { VirtualClock } from './virtual-clock.ts';
import { after, doing, token, secret, tryRun, type Outcome } from './testing/try-run.ts';

const finishing = (...steps: string[]): Need[] => steps.map((step) => ({ step, when: 'finished' }));
const failing = doing({ fails: true });

const spans = ({ world }: Outcome): string[] =>
  world.seen.map(({ what, step, hostId, atMs }) => `${atMs} ${what} ${step} on ${hostId}`);
const types = ({ events }: Outcome, step: string): string[] =>
  events.flatMap((event) => ('step' in event && event.step === step ? [event.type] : []));

describe('order and hosts', () => {
  it('starts what can start at once, one step per host', async () => {
    const outcome = await tryRun({
      steps: [
        fakeStep('a'),
        fakeStep('b'),
        fakeStep('c', { hostId: 'n-2', needs: after('a') }),
        fakeStep('d', { hostId: 'n-3' }),
      ],
    });
    expect(spans(outcome)).toMatchInlineSnapshot(`
      [
        "0 began a on n-1",
        "0 began d on n-3",
        "1000 ended a on n-1",
        "1000 began b on n-1",
        "1000 began c on n-2",
        "1000 ended d on n-3",
        "2000 ended b on n-1",
        "2000 ended c on n-2",
      ]
    `);
    expect(outcome.result).toMatchObject({
      result: 'succeeded',
      stepsRun: 4,
      failed: [],
      skipped: [],
      durationMs: 2000,
    });
    expect(outcome.world.locked).toEqual([['n-1', 'n-2', 'n-3']]);
    expect(outcome.world.released).toBe(1);
  });

  it('runs no more steps at a time than there are hosts allowed', async () => {
    const outcome = await tryRun({ parallel: 1, steps: [fakeStep('a'), fakeStep('b', { hostId: 'n-2' })] });
    expect(outcome.result.durationMs).toBe(2000);
  });

  it('spreads steps of a pool over its hosts, and waits where all are busy', async () => {
    const on = { anyOf: 'control-plane' };
    const outcome = await tryRun({
      pools: { 'control-plane': ['n-1', 'n-2'] },
      steps: [fakeStep('own'), fakeStep('a', { on }), fakeStep('b', { on })],
    });
    expect(outcome.result).toMatchObject({ result: 'succeeded', stepsRun: 3 });
    expect(
      outcome.world.seen.filter(({ what }) => what === 'began').map(({ step, hostId }) => `${step} on ${hostId}`),
    ).toEqual(['own on n-1', 'a on n-2', 'b on n-1']);
  });

  it('gives a waiting step the host of its pool that is free first', async () => {
    const lasting = (hostId: string, takesMs: number) =>
      fakeStep(hostId, { hostId, actions: [{ role: 'goal', action: { takesMs } }] });
    const outcome = await tryRun({
      pools: { pool: ['n-1', 'n-2'] },
      steps: [lasting('n-1', 9000), lasting('n-2', 100), fakeStep('a', { on: { anyOf: 'pool' } })],
    });
    expect(outcome.world.seen.find(({ step }) => step === 'a')?.hostId).toBe('n-2');
  });

  it.each(['before', 'after'])(
    'chooses no host while all of the pool are busy, if their step comes %s it in the plan',
    async (place) => {
      const steps = [fakeStep('own'), fakeStep('a', { on: { anyOf: 'pool' } })];
      const outcome = await tryRun({
        pools: { pool: ['n-1'] },
        steps: place === 'before' ? steps : steps.toReversed(),
      });
      expect(outcome.result).toMatchObject({ result: 'succeeded', stepsRun: 2 });
      expect(outcome.world.picks).toBe(1);
    },
  );

  it('fails a step of a pool in which no host can serve', async () => {
    const outcome = await tryRun({ steps: [fakeStep('a', { on: { anyOf: 'control-plane' } })] });
    expect(outcome.result).toMatchObject({
      result: 'failed',
      stepsRun: 0,
      failed: [{ step: 'a', error: { code: 'cluster-unreachable' } }],
    });
  });

  it('takes no lock for an empty plan', async () => {
    const outcome = await tryRun({ steps: [] });
    expect(outcome.world.locked).toEqual([]);
    expect(outcome.events.map(({ seq, type }) => [seq, type])).toEqual([
      [1, 'run.started'],
      [2, 'run.finished'],
    ]);
  });
});

describe('failures', () => {
  const chain = [
    fakeStep('make', { hostId: 'n-1' }),
    fakeStep('join', { hostId: 'n-2', needs: after('make'), actions: failing }),
    fakeStep('prove', { hostId: 'n-2', needs: after('join') }),
    fakeStep('revoke', { hostId: 'n-1', needs: [...after('make'), ...finishing('prove')] }),
  ];

  it('skips dependants with the step at the root of it, runs cleaners and all others', async () => {
    const outcome = await tryRun({ steps: [...chain, fakeStep('other', { hostId: 'n-3' })] });
    expect(outcome.result).toMatchObject({
      result: 'failed',
      stepsRun: 4,
      failed: [{ step: 'join', hostId: 'n-2', error: { code: 'step-failed' } }],
      skipped: [{ step: 'prove', because: 'join failed', failed: 'join' }],
    });
    expect(types(outcome, 'revoke')).toContain('step.finished');
    expect(types(outcome, 'other')).toContain('step.finished');
  });

  it('cleans up only after something that began', async () => {
    const outcome = await tryRun({
      steps: [
        fakeStep('a', { actions: failing }),
        fakeStep('b', { needs: after('a') }),
        fakeStep('clean', { needs: finishing('a', 'b') }),
      ],
    });
    expect(types(outcome, 'clean')).toContain('step.finished');
    const before = await tryRun({
      steps: [
        fakeStep('a', { actions: failing }),
        fakeStep('b', { needs: after('a') }),
        fakeStep('clean', { needs: finishing('b') }),
      ],
    });
    expect(types(before, 'clean')).toEqual(['step.skipped']);
    const idle = await tryRun({
      abortAtMs: 500,
      steps: [fakeStep('a'), fakeStep('b'), fakeStep('clean', { needs: finishing('b') })],
    });
    expect(idle.result.skipped.map(({ step }) => step)).toEqual(['b', 'clean']);
  });

  it('tells the cause of a failure where one is found, without secrets', async () => {
    const explain = (): Promise<AppError> =>
      Promise.resolve(
        new AppError('step-failed', 'the disk is full', {
          details: [secret],
          found: { code: 'disk-full', node: 'n-1' },
        }),
      );
    const { events, result } = await tryRun({
      steps: [fakeStep('a', { actions: failing })],
      explain,
      slots: [token],
      given: new Map([[token.slot, Buffer.from(secret)]]),
    });
    expect(events.map(({ type }) => type)).toEqual([
      'run.started',
      'step.started',
      'action.started',
      'step.waiting',
      'step.failed',
      'run.finished',
    ]);
    expect(events.find(({ type }) => type === 'step.failed')).toMatchObject({
      message: 'the disk is full',
      details: ['[redacted]'],
      cause: { code: 'disk-full', node: 'n-1' },
    });
    expect(result.failed[0]?.error.found).toEqual({ code: 'disk-full', node: 'n-1' });
  });

  it.each([
    ['fails', () => Promise.reject(new Error('no answer')), {}],
    ['outlasts a request to stop', () => new Promise<AppError>(() => undefined), { hardAtMs: 2000 }],
  ])('leaves a failure as it is where the look for its cause %s', async (_what, explain, stop) => {
    const { result } = await tryRun({ steps: [fakeStep('a', { actions: failing })], explain, ...stop });
    expect(result.failed[0]?.error.message).toBe('action 0 of a failed');
  });

  it('fails a step that ends without giving what it provides', async () => {
    const outcome = await tryRun({ steps: [fakeStep('make', { provides: [token.slot] })] });
    expect(outcome.result.failed[0]?.error.message).toBe('step make ended without a value for token');
  });
});

describe('gates', () => {
  it('waits, tells why once, and starts when all are open', async () => {
    const outcome = await tryRun({ steps: [fakeStep('a', { gates: [{ opensAtMs: 600, deadlineMs: 5000 }] })] });
    expect(types(outcome, 'a')).toEqual([
      'step.waiting',
      'gate.judged',
      'step.started',
      'action.started',
      'action.finished',
      'step.finished',
    ]);
    expect(spans(outcome)[0]).toBe('750 began a on n-1');
  });

  it('gives up at the deadline, not before and not after', async () => {
    const outcome = await tryRun({ steps: [fakeStep('a', { gates: [{ opensAtMs: Infinity, deadlineMs: 1100 }] })] });
    expect(outcome.result).toMatchObject({
      result: 'failed',
      stepsRun: 0,
      durationMs: 1100,
      failed: [{ error: { code: 'gate-closed', message: 'not yet open (waited 1 s)' } }],
    });
  });

  it('refuses at once what waiting cannot open', async () => {
    const outcome = await tryRun({
      steps: [fakeStep('a', { gates: [{ opensAtMs: 0, deadlineMs: 9000, refuses: true }] })],
    });
    expect(outcome.result).toMatchObject({
      result: 'refused',
      stepsRun: 0,
      durationMs: 0,
      failed: [{ error: { code: 'refused', details: ['2 of 3 members left'] } }],
    });
  });

  it('takes a step without actions for a proof: its gates are its run', async () => {
    const outcome = await tryRun({
      steps: [fakeStep('proof', { actions: [], gates: [{ opensAtMs: 500, deadlineMs: 900 }] })],
    });
    expect(types(outcome, 'proof')).toEqual(['step.started', 'step.waiting', 'gate.judged', 'step.finished']);
    expect(outcome.result).toMatchObject({ stepsRun: 1, durationMs: 500 });
    expect(outcome.world.seen).toEqual([]);
  });
});

describe('stopping', () => {
  const steps = [
    fakeStep('make'),
    fakeStep('join', { hostId: 'n-2', needs: after('make') }),
    fakeStep('next', { hostId: 'n-2', needs: after('join') }),
    fakeStep('revoke', { needs: [...after('make'), ...finishing('join', 'next')] }),
  ];

  it('awaits what runs, starts nothing new, but cleans up', async () => {
    const outcome = await tryRun({ steps, abortAtMs: 1500 });
    expect(outcome.result).toMatchObject({
      result: 'cancelled',
      stepsRun: 3,
      failed: [],
      skipped: [{ step: 'next', because: 'the run was interrupted' }],
      durationMs: 3000,
    });
  });

  it('leaves what runs to its host at the second request', async () => {
    const outcome = await tryRun({ steps, abortAtMs: 1500, hardAtMs: 1600 });
    expect(outcome.result).toMatchObject({
      result: 'cancelled',
      durationMs: 1600,
      failed: [{ step: 'join', error: { code: 'interrupted' } }],
    });
    expect(outcome.result.skipped.map(({ step }) => step)).toEqual(['next', 'revoke']);
    expect(outcome.world.released).toBe(1);
  });

  it('starts nothing, not even cleaners, when another run has the lock', async () => {
    const outcome = await tryRun({ steps, lostAtMs: 1500 });
    expect(outcome.result).toMatchObject({
      result: 'failed',
      stepsRun: 2,
      error: { code: 'locked' },
      durationMs: 2000,
    });
    expect(outcome.result.skipped.map(({ step }) => step)).toEqual(['next', 'revoke']);
  });

  it('stops waiting for a gate', async () => {
    const outcome = await tryRun({
      steps: [fakeStep('a', { gates: [{ opensAtMs: Infinity, deadlineMs: 60_000 }] })],
      abortAtMs: 900,
    });
    expect(outcome.result).toMatchObject({
      result: 'cancelled',
      durationMs: 900,
      failed: [],
      skipped: [{ step: 'a' }],
    });
  });

  it('has succeeded when a request to stop came too late to matter', async () => {
    const outcome = await tryRun({ steps: [fakeStep('a')], abortAtMs: 500 });
    expect(outcome.result.result).toBe('succeeded');
  });
});

it('ends with what emit threw, once what runs has ended', async () => {
  const clock = new VirtualClock();
  const world = new FakeWorld(clock);
  const emit = (event: RunEvent): void => {
    if (event.type === 'step.finished') throw new Error('disk full');
  };
  const options = {
    signal: new AbortController().signal,
    emit,
    limits: { parallel: 2 },
    gateEveryMs: 250,
    deadlineMs: () => 0,
    slotsOf: () => [],
    clock,
  };
  const plan = {
    desired: '',
    basis: [],
    steps: [
      fakeStep('a'),
      fakeStep('b', { hostId: 'n-2', actions: doing({ takesMs: 3000 }) }),
      fakeStep('c', { needs: after('a') }),
    ],
    texts: {},
  };
  await expect(clock.drive(runPlan(plan, world.ports(), options))).rejects.toThrow('disk full');
  expect(world.seen.map(({ what, step }) => `${what} ${step}`)).toEqual(['began a', 'began b', 'ended a', 'ended b']);
  expect(world.released).toBe(1);
});

it.each([
  ['at once', [], 500, ['wait']],
  ['after a step that changes something', [fakeStep('b', { hostId: 'n-2' })], 1000, ['wait']],
  ['not before a step that cleans up', [fakeStep('b', { needs: finishing('wait') })], 10_000, []],
])('the first stop ends a step that only waits: %s', async (_when, others, durationMs, skipped) => {
  const steps = [fakeStep('wait', { actions: doing({ takesMs: 9000 }) }), ...others];
  const { result } = await tryRun({ steps, waits: ['wait'], abortAtMs: 500 });
  expect(result).toMatchObject({ durationMs, failed: [], skipped: skipped.map((step) => ({ step })) });
});

it('the first stop ends a wait although later steps need its success and only the end of another step', async () => {
  const needing = (step: string) => [{ step, when: 'succeeded' } as const, ...finishing('tool')];
  const steps = [
    fakeStep('tool', { hostId: 'n-2', actions: doing({ takesMs: 100 }) }),
    fakeStep('wait', { actions: doing({ takesMs: 9000 }) }),
    fakeStep('addon', { needs: needing('wait') }),
    fakeStep('later', { needs: needing('addon') }),
  ];
  const { result } = await tryRun({ steps, waits: ['wait'], abortAtMs: 500 });
  expect(result).toMatchObject({ durationMs: 500, failed: [], stepsRun: 2 });
  expect(result.skipped.map(({ step }) => step)).toEqual(['wait', 'addon', 'later']);
});
