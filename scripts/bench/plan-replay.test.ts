import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { knownHosts } from '../../src/facts/snapshot.ts';
import { loadedOf, planFor } from '../../src/sim/deployment.ts';
import { runCounted } from '../testing/run-counted.ts';
import { clusterOf, deployedFleet } from './large-cluster.ts';
import { preparePlanReplay } from './plan-replay.ts';

const ROOT = join(import.meta.dirname, '../..');
const REPLAYS_MS = 240_000;
/** About 13,000 are needed. */
const MOST_CALLS_PER_NODE = 15_500;

/** Calls of functions stand for processor time, because they do not depend on the host. */
async function callsFor(size: number): Promise<number> {
  const scratch = mkdtempSync(join(tmpdir(), 'plan-replay-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  // V8 does not count calls that it has inlined.
  const { files } = await runCounted(['--no-opt', ...(await preparePlanReplay(ROOT, size, scratch))]);
  return files.flatMap(({ functions }) => functions).reduce((sum, { ranges }) => sum + ranges[0]!.count, 0);
}

it(
  'each further node adds the same, limited work to a plan',
  async () => {
    const [small, medium, large] = [await callsFor(10), await callsFor(40), await callsFor(240)];
    const [early, late] = [(medium - small) / 30, (large - medium) / 200];
    // One call for each pair of nodes would add 230.
    expect(late - early).toBeLessThan(100);
    expect(late).toBeLessThan(MOST_CALLS_PER_NODE);
  },
  REPLAYS_MS,
);

it('keeps the facts of equal files only once', async () => {
  const cluster = clusterOf(20);
  const { snapshot } = await planFor(loadedOf(cluster), await deployedFleet(cluster));
  const files = knownHosts(snapshot).flatMap(([, host]) => Object.values(host.files));
  expect(new Set(files).size).toBeLessThan(files.length / 4);
});
