import { expect, it } from 'vitest';
import type { EventFields } from '../contract/event.ts';
import { planJson } from '../contract/plan.ts';
import { roughDuration } from './estimate-words.ts';
import { paintFor } from './paint.ts';
import { liveLines, plainLines } from './progress-lines.ts';
import { initialProgress, reduceProgress } from './progress-state.ts';
import { renderSummary } from './summary.ts';

const paint = paintFor(false);

it('rounds as much as an estimate deserves', () => {
  expect([0, 12_400, 58_000, 204_000, 1_510_000, 3_600_000, 4_210_000].map(roughDuration)).toEqual([
    '5s',
    '10s',
    '1m',
    '3m 20s',
    '25m',
    '1h',
    '1h 10m',
  ]);
});

it('is in the summary of a plan, which says if steps are missing from it', () => {
  const steps = [{ id: 'w-1/join', on: { lane: 'w-1' }, title: 'join', why: '', needs: [], effect: {}, actions: [] }];
  const plan = planJson({ cluster: 'demo', desired: '', basis: [], steps, texts: {} });
  const summary = (unknownSteps: number): string =>
    renderSummary(
      { ...plan, estimate: { durationMs: 61_000, runs: 3, unknownSteps, stepsMs: {} } },
      { paint, members: [] },
    );
  expect(summary(0)).toContain('  takes  about 1m, from 3 earlier runs\n');
  expect(summary(2)).toContain('  takes  at least 1m, from 3 earlier runs, without 2 steps that never ran\n');
});

it('counts down on a terminal until its time has passed, and follows each step in a log', () => {
  const stamp = { seq: 1, time: new Date(0).toISOString() };
  const ofStep = { ...stamp, step: 'w-1/join', title: 'join', node: 'w-1' };
  const events: readonly EventFields[] = [
    { ...stamp, type: 'run.started', steps: 2, leftMs: 60_000 },
    { ...ofStep, type: 'step.started' },
  ];
  const state = events.reduce(reduceProgress, initialProgress);
  const lastLines = [20_000, 61_000].map((nowMs) =>
    liveLines(state, nowMs, { screen: { columns: 80, rows: 24 }, paint }).at(-1),
  );
  expect(lastLines).toEqual(['  0 of 2 steps, 20s, about 40s left', '  0 of 2 steps, 1m 01s']);
  expect(plainLines({ ...ofStep, type: 'step.finished', durationMs: 12_000, leftMs: 30_000 }, paint)).toEqual([
    'done    w-1  join  12s  (about 30s left)',
  ]);
  expect(plainLines({ ...ofStep, type: 'step.finished', durationMs: 12_000, leftMs: 300 }, paint)).toEqual([
    'done    w-1  join  12s',
  ]);
});
