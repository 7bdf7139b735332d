import { describe, expect, it } from 'vitest';
import type { Disruption } from '../../actions/disruption.ts';
import { bareSnapshot } from '../../facts/bare-host.ts';
import { parseReported } from '../../model/reported.ts';
import { toHostId } from '../../plan/plan.ts';
import { DraftBoard, MOST_SHARED_NEEDS } from './draft-board.ts';
import { finished } from './step-handle.ts';
import { means, type Draft } from './step-types.ts';
import { Turns } from './turns.ts';

const names = ['cp-1', 'cp-2', 'cp-3'];
const controlPlanes = names.map((node, index) => ({
  node,
  server: parseReported('server', `https://10.0.0.${index + 1}:6443`),
  peerURL: `https://10.0.0.${index + 1}:2380`,
}));
const newBoard = (): DraftBoard => new DraftBoard(bareSnapshot(names.map(toHostId)));
const outline = (board: DraftBoard): readonly string[] =>
  board.steps().map(({ id, needs }) => [id, ...needs.map(({ step }) => step)].join(' < '));

const on = (node: string, ...disrupts: readonly Disruption[]): Draft => ({
  id: [node, ...disrupts].join('/'),
  title: '',
  on: { hostId: toHostId(node) },
  disrupts,
  actions: [means({ kind: 'tokens-read' })],
});

describe('a step on one of several control planes', () => {
  it.each<readonly [Disruption, gates: readonly string[], first: string]>([
    ['etcd', ['etcd-spared', 'api-served-without'], 'etcd-handed-over'],
    ['kube-apiserver', ['api-served-without'], 'tokens-read'],
    ['runtime', ['etcd-spared'], 'tokens-read'],
    ['kube-scheduler', [], 'tokens-read'],
  ])('that disrupts %s gets the gates %j, and starts with %s', (disruption, gates, first) => {
    const board = newBoard();
    new Turns(board, { controlPlanes }).addMeans(on('cp-2', disruption));
    expect(board.steps().map((step) => [step.gates.map(({ gate }) => gate), step.actions[0]?.action.kind])).toEqual([
      [gates, first],
    ]);
  });

  it('waits for a step of another planner that takes down the same thing', () => {
    const board = newBoard();
    new Turns(board, { controlPlanes }).addMeans(on('cp-1', 'etcd'));
    new Turns(board, { controlPlanes }).addMeans(on('cp-2', 'kube-apiserver'));
    board.addMeans(on('cp-3', 'kube-scheduler'));
    board.addMeans(on('cp-3', 'membership'));
    expect(outline(board)).toEqual([
      'cp-1/etcd',
      'cp-2/kube-apiserver < cp-1/etcd',
      'cp-3/kube-scheduler',
      'cp-3/membership < cp-1/etcd < cp-2/kube-apiserver',
    ]);
  });

  it('cannot restart etcd outside its turn', () => {
    expect(() => newBoard().addMeans(on('cp-1', 'etcd'))).toThrow('must be drafted in its turn');
  });
});

it('a single control plane has no gates and hands over nothing', () => {
  const board = newBoard();
  new Turns(board, { controlPlanes: controlPlanes.slice(0, 1) }).addMeans(on('cp-1', 'etcd'));
  expect(board.steps()).toMatchObject([{ gates: [], actions: [{ action: { kind: 'tokens-read' } }] }]);
});

it('a batch counts only items with steps, and waits for all of the previous one', () => {
  const board = newBoard();
  const turns = new Turns(board);
  turns.inBatches(['a', 'idle', 'b', 'c'], 2, (item, own) => void (item === 'idle' || own.addMeans(on(item))));
  expect(outline(board)).toEqual(['a', 'b', 'c < a < b']);
  expect(turns.last().map(({ id }) => id)).toEqual(['c']);
});

describe('large batches', () => {
  const size = MOST_SHARED_NEEDS + 1;
  const items = Array.from({ length: size + 2 }, (_, index) => `w-${index}`);

  it('wait for each other through one barrier', () => {
    const board = newBoard();
    new Turns(board).inBatches(items, size, (item, own) => void own.addMeans(on(item)));
    expect(outline(board).slice(size)).toEqual([
      ['cluster/barrier-1', ...items.slice(0, size)].join(' < '),
      ...items.slice(size).map((item) => `${item} < cluster/barrier-1`),
    ]);
  });

  it('still follow no refused step', () => {
    const board = newBoard();
    new Turns(board).inBatches(items, size + 1, (item, own) =>
      item === 'w-0' ? void own.refuse(item, toHostId(item), 'unreachable') : void own.addMeans(on(item)),
    );
    expect(board.refused().at(-1)).toMatchObject({ id: items.at(-1), why: 'needs w-0, which is skipped' });
  });

  it('leave the needs of a step that cleans up as they are', () => {
    const board = newBoard();
    const needs = finished(...items.map((item) => board.addMeans(on(item))));
    expect(board.shared(needs)).toEqual(needs);
  });
});
