import { describe, expect, it } from 'vitest';
import type { MaxUnavailable } from '../../model/rollout.ts';
import { batchesOf, type WorkerState } from './batches.ts';

const names = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `w-${index + 1}`);
const state = (change: Partial<WorkerState> = {}): WorkerState => ({
  zone: '',
  isReady: true,
  isDrained: false,
  ...change,
});

function batches(
  maxUnavailable: MaxUnavailable,
  count: number,
  {
    states = {},
    done = [],
  }: { readonly states?: Readonly<Record<string, WorkerState>>; readonly done?: readonly string[] } = {},
) {
  const workers = names(count);
  return batchesOf(
    new Set(workers.filter((name) => !done.includes(name))),
    [{ maxUnavailable, workers }],
    new Map(Object.entries(states)),
  ).map((batch) => batch.join(' '));
}

describe('workers are upgraded in batches', () => {
  it.each<readonly [MaxUnavailable, number, readonly string[]]>([
    [1, 2, ['w-1', 'w-2']],
    [2, 5, ['w-1 w-2', 'w-3 w-4', 'w-5']],
    ['50%', 5, ['w-1 w-2', 'w-3 w-4', 'w-5']],
    ['10%', 3, ['w-1', 'w-2', 'w-3']],
    ['100%', 3, ['w-1 w-2 w-3']],
  ])('of %s for %i workers', (most, count, expected) => expect(batches(most, count)).toEqual(expected));

  it('with one worker of each zone in turn', () => {
    const states = Object.fromEntries(
      names(6).map((name, index) => [name, state({ zone: index < 3 ? 'a' : index < 5 ? 'b' : 'c' })]),
    );
    expect(batches(2, 6, { states })).toEqual(['w-1 w-4', 'w-6 w-2', 'w-5 w-3']);
  });

  it('that are smaller while other workers are down, but never empty', () => {
    const states = { 'w-1': state({ isReady: false }) };
    expect(batches(3, 5, { states, done: ['w-1'] })).toEqual(['w-2 w-3', 'w-4 w-5']);
    expect(batches(1, 3, { states, done: ['w-1'] })).toEqual(['w-2', 'w-3']);
  });

  it('that are smaller until a worker that is down has had its turn', () =>
    expect(batches(2, 6, { states: { 'w-4': state({ isReady: false }) } })).toEqual([
      'w-1',
      'w-2',
      'w-3 w-4',
      'w-5 w-6',
    ]));

  it('that begin with those that an interrupted run drained', () =>
    expect(batches(1, 3, { states: { 'w-3': state({ isDrained: true }) } })).toEqual(['w-3', 'w-1', 'w-2']));

  it('of one group after the other', () => {
    const groups = [
      { maxUnavailable: 2, workers: ['w-1', 'w-3'] },
      { maxUnavailable: 1, workers: ['w-2', 'w-4'] },
    ];
    expect(batchesOf(new Set(names(4)), groups, new Map())).toEqual([['w-1', 'w-3'], ['w-2'], ['w-4']]);
  });
});
