import { describe, expect, it } from 'vitest';
import { bareSnapshot } from '../facts/bare-host.ts';
import { laneId } from '../plan/plan.ts';
import { DraftBoard } from './draft-board.ts';
import type { Draft } from './step-types.ts';
import { after, goal } from './step-types.ts';

const lane = laneId('w-1');

/** A step on a bare machine, whose goal is met or not. */
const draft = (id: string, { isMet, needs = [] }: { readonly isMet: boolean; readonly needs?: readonly string[] }): Draft => ({
  id,
  title: id,
  on: { lane },
  needs: after(...needs),
  actions: [goal(isMet ? { kind: 'absent', path: '/etc/some-file', because: 'a test', secret: false } : { kind: 'module', name: id })],
});

const boardWith = (...drafts: readonly Draft[]): DraftBoard => {
  const board = new DraftBoard(bareSnapshot([lane], [{ probe: 'file', path: '/etc/some-file', text: false }]));
  for (const each of drafts) board.add(each);
  return board;
};

describe('a step that needs another', () => {
  it('waits for one that is planned', () =>
    expect(
      boardWith(draft('a', { isMet: false }), draft('b', { isMet: false, needs: ['a'] }))
        .plan('')
        .steps.at(-1)?.needs,
    ).toEqual(after('a')));

  it('waits for nothing where the other has nothing to do', () => {
    const { steps } = boardWith(draft('a', { isMet: true }), draft('b', { isMet: false, needs: ['a'] })).plan('');
    expect(steps.map(({ id, needs }) => ({ id, needs }))).toEqual([{ id: 'b', needs: [] }]);
  });

  it('is told apart where no planner has drafted the other, such as a misspelt name', () => {
    const met = boardWith(draft('a', { isMet: true }), draft('b', { isMet: false, needs: ['a'] }));
    const misspelt = boardWith(draft('a', { isMet: true }), draft('b', { isMet: false, needs: ['aa'] }));
    expect([met.drafted().undrafted, misspelt.drafted().undrafted]).toEqual([[], [{ id: 'b', needs: 'aa', isLate: false }]]);
  });

  it('loses it where the other is drafted only afterwards', () =>
    expect(boardWith(draft('b', { isMet: false, needs: ['a'] }), draft('a', { isMet: false })).drafted().undrafted).toEqual([{ id: 'b', needs: 'a', isLate: true }]));
});

it('throws on a second step with the same id, which would replace the first one and its needs', () => {
  const board = boardWith(draft('a', { isMet: false }));
  expect(() => board.addMeans(draft('a', { isMet: false }))).toThrow('two steps have the id a');
});
