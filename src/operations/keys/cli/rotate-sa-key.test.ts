import { expect, it } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { PlannedSaKeyRotation } from '../run/plan-cluster-sa-key-rotation.ts';
import { planJson } from '../../../contract/plan.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerb } from '../../../app/testing/fake-verbs.ts';

const loaded = { cluster: { wide: { name: 'demo' }, nodes: [] }, warnings: [] } as unknown as LoadedCluster;
const ALLOWED = ['--yes', '--allow', 'rotate-sa-key=demo'];

async function run(...words: readonly string[]) {
  const { verbs, calls } = plannedWorld({ steps: twoSteps });
  const ends: string[] = [];
  const planned = {
    json: planJson({ cluster: 'demo', desired: 'd', basis: [], steps: twoSteps, texts: {} }),
    refused: [],
    without: words.includes('unreachable=w-3') ? ['w-3'] : [],
    unmanaged: ['shop/Pod/alone'],
    secrets: [{ name: 'ci/build', lastUsed: '2026-12-01' }, { name: 'ci/unused' }],
    snapshot: { cluster: { state: 'unknown' } },
  } as unknown as PlannedSaKeyRotation;
  const rotateSaKey: FakeVerb<'rotateSaKey'> = async () => ({
    planClusterSaKeyRotation: async (_loaded, { until }) => (ends.push(until), planned),
  });
  const ended = await runOnBench(['rotate', 'sa-key', ...words], {
    verbs: { ...verbs, clusterFile: async () => ({ readClusterFile: async () => loaded }), rotateSaKey },
  });
  return { ...ended, ends, isApplied: calls.includes('apply') };
}

it('needs the name of the cluster if nobody is asked, and says how', async () => {
  const { exitCode, stderr, isApplied } = await run('--yes', '-f', 'prod.yaml', '--keep-old');
  expect({ exitCode, isApplied }).toEqual({ exitCode: 2, isApplied: false });
  expect(stderr).toContain('--yes alone does not allow a rotation of the service account key of cluster demo');
  expect(stderr).toContain('kubewright rotate sa-key -f prod.yaml --keep-old --yes --allow rotate-sa-key=demo');
});

it('says before the run whose tokens stop working', async () => {
  const { exitCode, stderr, ends } = await run(...ALLOWED);
  expect({ exitCode, ends }).toEqual({ exitCode: 0, ends: ['new'] });
  expect(stderr).toContain('To replace them first, run the command with --keep-old');
  expect(stderr).toContain('at once: ci/build (last used on 2026-12-01), ci/unused');
  expect(stderr).toContain('restart them first: shop/Pod/alone');
});

it('says what a worker needs that it leaves out', async () => {
  const { exitCode, stderr } = await run(...ALLOWED, '--allow', 'unreachable=w-3');
  expect([exitCode, stderr]).toEqual([0, expect.stringContaining('run kubewright node reboot w-3')]);
});

it.each([
  ['--prepare', 'both', 'then sign tokens with it: kubewright rotate sa-key\n'],
  ['--keep-old', 'signing', 'then reject the old ones: kubewright rotate sa-key\n'],
])('with %s names the next step', async (flag, end, words) => {
  const { stdout, ends } = await run(flag, ...ALLOWED);
  expect(ends).toEqual([end]);
  expect(stdout).toContain(words);
});

it('does not take two ends at once', async () => {
  const { exitCode, stderr } = await run('--prepare', '--keep-old', ...ALLOWED);
  expect({ exitCode, isExplained: stderr.includes('--prepare and --keep-old name different ends of the run') }).toEqual(
    { exitCode: 2, isExplained: true },
  );
});
