import { describe, expect, it } from 'vitest';
import { bareSnapshot } from '../../facts/bare-host.ts';
import { toHostId } from '../../plan/plan.ts';
import { after, type SomeStep } from './step-handle.ts';
import { DraftBoard } from './draft-board.ts';
import { goal, type Draft } from './step-types.ts';

const hostId = toHostId('w-1');

/** A step on a bare machine, whose goal is met or not. */
const draft = (
  id: string,
  { isMet = false, needs = [] }: { readonly isMet?: boolean; readonly needs?: readonly SomeStep[] } = {},
): Draft => ({
  id,
  title: id,
  on: { hostId },
  needs: after(...needs),
  actions: [
    goal(
      isMet
        ? { kind: 'absent', path: '/etc/some-file', because: 'a test', secret: false }
        : { kind: 'module', name: id },
    ),
  ],
});

const newBoard = (): DraftBoard =>
  new DraftBoard(bareSnapshot([hostId], [{ probe: 'file', path: '/etc/some-file', text: false }]));
const outline = (board: DraftBoard): readonly string[] =>
  board.steps().map(({ id, needs }) => [id, ...needs.map(({ step }) => step)].join(' < '));

describe('a step that needs another', () => {
  it('waits for one that is planned', () => {
    const board = newBoard();
    board.add(draft('b', { needs: [board.add(draft('a'))] }));
    expect(outline(board)).toEqual(['a', 'b < a']);
  });

  it('waits for nothing where the other has nothing to do', () => {
    const board = newBoard();
    board.add(draft('b', { needs: [board.add(draft('a', { isMet: true }))] }));
    expect(outline(board)).toEqual(['b']);
  });

  it('is refused with the other', () => {
    const board = newBoard();
    expect(board.add(draft('b', { needs: [board.refuse('a', hostId, 'a test')] })).state).toBe('refused');
    expect(board.refused().at(-1)?.why).toBe('needs a, which is skipped');
  });
});

it('throws on a second step with the same id, which would replace the first one and its needs', () => {
  const board = newBoard();
  board.add(draft('a'));
  expect(() => board.addMeans(draft('a'))).toThrow('two steps have the id a');
  expect(() => board.refuse('a', hostId, 'a test')).toThrow('two steps have the id a');
});
