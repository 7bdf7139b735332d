import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Action } from '../../../src/actions/action.ts';
import { bareHost } from '../../../src/facts/bare-host.ts';
import type { FileFact } from '../../../src/facts/host-facts.ts';
import type { View } from '../../../src/facts/snapshot.ts';
import { anyCluster } from '../../../src/facts/testing/fact-arbitraries.ts';
import { known, unknown } from '../../../src/plan/fact.ts';
import { toHostId } from '../../../src/plan/plan.ts';
import { RunComparison, type ComparedStep } from './run-comparison.ts';
import { verdictsOf } from './verdicts.ts';

const hostId = toHostId('one');
const DIGEST = 'a'.repeat(64);
const ABSENT = { type: 'absent' } as const;
const WRITTEN = { type: 'file', sha256: DIGEST, sizeBytes: 7, mode: '644', owner: 'root:root' } as const;
const write: Action = {
  kind: 'file',
  path: '/etc/one',
  mode: '644',
  owner: 'root:root',
  content: [{ text: DIGEST }],
  was: { absent: true },
};
const remove: Action = { kind: 'absent', path: '/etc/one', because: 'of the test', secret: false };
const someCluster = (await fc.sample(anyCluster([], []), { numRuns: 1, seed: 1 }))[0]!;

const hostWith = (file?: FileFact): View['host'] =>
  known({ ...bareHost('one'), files: file ? { '/etc/one': file } : {} });
const clusterWith = (...apiEndpoints: string[]): View['cluster'] => known({ ...someCluster, apiEndpoints });
const stepOf = (...actions: Action[]): ComparedStep => ({
  id: 'step',
  hostId,
  takesDown: false,
  actions: actions.map((action) => ({ kind: action.kind, action })),
});
const serve = (address: string) => stepOf({ kind: 'api-serving', node: 'one', address, server: '' });
const retire = (address: string) => stepOf({ kind: 'endpoint-absent', node: 'one', address });

/** The looks give these answers in turn, and then the last one again. */
function comparisonWith(hosts: readonly View['host'][], clusters: readonly View['cluster'][] = []) {
  const results: string[] = [];
  const looks = { host: 0, cluster: 0 };
  let nowMs = 0;
  const comparison = new RunComparison(
    { hosts: { [hostId]: hostWith(ABSENT) }, cluster: clusterWith() },
    {
      lookAtHost: () => Promise.resolve(hosts[looks.host++] ?? hosts.at(-1)!),
      lookAtCluster: () => Promise.resolve(clusters[looks.cluster++] ?? clusters.at(-1)!),
      report: (evidence) => results.push(...verdictsOf(evidence).map(({ result }) => result)),
      clock: { now: () => nowMs, delay: (ms) => Promise.resolve(void (nowMs += ms)) },
    },
  );
  const run = async (...steps: ComparedStep[]): Promise<readonly string[]> => {
    for (const step of steps) {
      await comparison.beforeStep(step);
      await comparison.afterStep(step);
    }
    await comparison.compareCluster();
    return results;
  };
  return { comparison, looks, run };
}

describe('the look at a node', () => {
  it.each([
    ['the predicted file', 'confirmed', [hostWith(WRITTEN)]],
    ['a difference that passes', 'confirmed', [hostWith(ABSENT), hostWith(WRITTEN)]],
    ['another content', 'mismatch', [hostWith({ ...WRITTEN, sha256: 'b'.repeat(64) })]],
    ['another mode', 'mismatch', [hostWith({ ...WRITTEN, mode: '600' })]],
    ['no file', 'mismatch', [hostWith(ABSENT)]],
    ['no answer about the file', 'mismatch', [hostWith()]],
    ['a machine that is off', 'unseen', [unknown('off')]],
  ])('counts %s as %s', async (_what, result, hosts) => {
    expect(await comparisonWith(hosts).run(stepOf(write))).toEqual([result]);
  });

  it('does not confirm what the same step takes back', async () => {
    expect(await comparisonWith([hostWith(ABSENT)]).run(stepOf(write, remove))).toEqual(['ran', 'confirmed']);
  });
});

describe('the look at the cluster', () => {
  it('is shared by several steps', async () => {
    const { run, looks } = comparisonWith([], [clusterWith('a', 'b')]);
    expect(await run(serve('a'), serve('b'))).toEqual(['confirmed', 'confirmed']);
    expect(looks).toEqual({ host: 0, cluster: 1 });
  });

  it('comes before a step that takes back a result', async () => {
    const { run } = comparisonWith([], [clusterWith('a'), clusterWith()]);
    expect(await run(serve('a'), retire('a'))).toEqual(['confirmed', 'confirmed']);
  });

  it('does not judge a result that a parallel step takes back', async () => {
    const { run, comparison } = comparisonWith([], [clusterWith()]);
    await comparison.beforeStep(retire('a'));
    expect(await run(serve('a'))).toEqual(['unseen']);
  });

  it('does not take place after a failure', async () => {
    const { run, comparison, looks } = comparisonWith([], [clusterWith()]);
    comparison.noteDisturbance();
    expect([await run(serve('a')), looks.cluster]).toEqual([['unseen'], 0]);
  });
});
