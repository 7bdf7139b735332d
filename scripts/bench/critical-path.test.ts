import { expect, it } from 'vitest';
import { criticalPathLines } from './critical-path.ts';

const at = (seconds: number, step: string) => ({
  seq: 0,
  time: new Date(seconds * 1000).toISOString(),
  step,
  title: '',
});

it('shows only the steps that the run waited for, and where they spent their time', () => {
  expect(
    criticalPathLines([
      { type: 'step.started', ...at(0, 'cp-1/init') },
      { type: 'action.started', ...at(0, 'cp-1/init'), action: 0, what: 'init' },
      { type: 'step.started', ...at(0, 'w-1/prepare') },
      { type: 'action.output', ...at(2, 'cp-1/init'), action: 0, line: 'writing' },
      { type: 'action.output', ...at(2, 'cp-1/init'), action: 0, line: 'waiting' },
      { type: 'action.finished', ...at(9, 'cp-1/init'), action: 0 },
      { type: 'step.finished', ...at(9, 'cp-1/init'), durationMs: 9000 },
      { type: 'step.finished', ...at(10, 'w-1/prepare'), durationMs: 10_000 },
      { type: 'step.started', ...at(12, 'cp-1/prove'), after: 'cp-1/init' },
      { type: 'step.finished', ...at(12, 'cp-1/prove'), durationMs: 0 },
    ]),
  ).toEqual([
    '   9.0 s  cp-1/init',
    '   9.0 s    init',
    '   7.0 s      after: waiting',
    '   3.0 s  cp-1/prove',
    '   3.0 s    gates and uploads',
  ]);
});
