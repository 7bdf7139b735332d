import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import type { Action } from './action.ts';
import { compileActions } from './compile.ts';
import { actionKinds, kindOf } from './kinds.ts';
import { actionExamples } from './testing/action-examples.ts';
import { anyAction } from './testing/any-action.ts';
import { FakeRoot } from './testing/run-compiled.ts';

const root = new FakeRoot();
afterAll(() => root.remove());

/** The output of shell with a clock that each pause advances by a second. */
function withClock(shell: string): readonly string[] {
  const clock = 'seconds=0; date() { echo "$seconds"; }; sleep() { seconds=$((seconds + 1)); }';
  const script = `${compileActions([]).script}\n${clock}\n${shell}`;
  return spawnSync('sh', ['-c', script], { encoding: 'utf8', env: { KW_IN: root.path } })
    .stdout.split('\n')
    .slice(0, -1);
}

it.each([
  [9, []],
  [30, ['kubewright: waiting for the end']],
  [90, ['kubewright: waiting for the end', 'timed out waiting for: the end']],
])('a wait of %i seconds says %j', (seconds, lines) => {
  expect(withClock(`is_over() { [ "$seconds" -ge ${seconds} ]; }; kw_until 60 'the end' is_over`)).toEqual(lines);
});

it('a wait goes on while its work does, and says how far that is', () => {
  const work = `work() { done=$((seconds < 100 ? seconds / 50 : 2)); kw_progress "$done" "$done of 3"; false; }`;
  expect(withClock(`${work}; kw_until 60 'the end' work || echo "$seconds"`)).toEqual([
    ...[0, 1, 2].map((done) => `kubewright: waiting for the end: ${done} of 3`),
    'timed out waiting for: the end: 2 of 3',
    '160',
  ]);
});

it('a deletion gives up on a finalizer, and names it', () => {
  const kubectl = `kubectl() { [ "$1 $2 $3" = 'get node delete' ] && echo '2027-01-01T00:00:00Z Node delete a.io/b'; }`;
  expect(withClock(`${kubectl}; kw_deleting kubectl delete node delete || echo failed`)).toEqual([
    'kubewright: waiting for the finalizer a.io/b of Node delete',
    'timed out waiting for: the finalizer a.io/b of Node delete',
    'failed',
  ]);
});

it('no action lets kubectl wait for a finalizer without a time limit', async () => {
  const samples = await Promise.all(actionKinds.map((kind) => fc.sample(anyAction(kind), { numRuns: 4, seed: 1 })));
  const actions: readonly Action[] = [...actionExamples, ...samples.flat()];
  const deletions = actions.flatMap((action) =>
    (
      kindOf(action)
        .script()
        .shell.match(/(?:kw_deleting )?kubectl --kubeconfig [^\n;|]* delete .*/g) ?? []
    ).map((line) => `${action.kind}: ${line}`),
  );
  expect(deletions.length).toBeGreaterThan(10);
  expect(deletions.filter((line) => !/kw_deleting|--wait=false|--timeout|--raw|--dry-run/.test(line))).toEqual([]);
});
