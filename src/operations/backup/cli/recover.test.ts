import { describe, expect, it } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { PlannedRecovery, RecoveryContext } from '../run/plan-cluster-recovery.ts';
import { planJson } from '../../../contract/plan.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerb, FakeVerbs } from '../../../app/testing/fake-verbs.ts';

const loaded = { cluster: { wide: { name: 'demo' }, nodes: [] }, warnings: [] } as unknown as LoadedCluster;
const survival = { survivor: { name: 'cp-1' }, others: ['cp-4'], lost: ['cp-2', 'cp-3'] };

function recovering(): { readonly verbs: FakeVerbs; readonly log: unknown[] } {
  const log: unknown[] = [];
  const { verbs } = plannedWorld({ steps: twoSteps });
  const json = planJson({ cluster: 'demo', desired: 'd', basis: [], steps: twoSteps, texts: {} });
  const recover: FakeVerb<'recover'> = async () => ({
    planClusterRecovery: async (_loaded: LoadedCluster, { purpose, dead }: RecoveryContext) => {
      log.push(['plan', purpose.kind === 'run', ...dead]);
      return { json, refused: [], survival, snapshot: { cluster: { state: 'unknown' } } } as unknown as PlannedRecovery;
    },
  });
  const apply: FakeVerb<'apply'> = async () => {
    log.push('apply');
    return (await verbs.apply?.()) ?? Promise.reject(new Error('nobody applies'));
  };
  return {
    verbs: { ...verbs, clusterFile: async () => ({ readClusterFile: async () => loaded }), recover, apply },
    log,
  };
}

const run = (world: ReturnType<typeof recovering>, words: readonly string[], options: object = {}) =>
  runOnBench(['recover', ...words], { verbs: world.verbs, ...options });

describe('recover', () => {
  it('does not offer blocked-drain, but accepts it from older scripts', async () => {
    expect((await run(recovering(), ['--help'])).stdout).not.toContain('blocked-drain');
    expect((await run(recovering(), ['--dry-run', '--allow', 'blocked-drain'])).exitCode).toBe(0);
  });

  it('with --dry-run shows the plan and changes nothing', async () => {
    const world = recovering();
    const { stdout, exitCode } = await run(world, ['--dry-run', '--dead', 'cp-2,cp-3']);
    expect({ exitCode, log: world.log }).toEqual({ exitCode: 0, log: [['plan', false, 'cp-2', 'cp-3']] });
    expect(stdout).toContain('prepare the machine');
  });

  it.each([
    {
      what: 'carries the plan out after a yes, and names the next command',
      agrees: true,
      words: ['--dead', 'cp-2'],
      log: [['plan', true, 'cp-2'], 'apply'],
      said: 'run kubewright apply',
    },
    {
      what: 'leaves all as it is after a no',
      agrees: false,
      words: [],
      log: [['plan', true]],
      said: 'nothing was changed',
    },
    {
      what: 'asks nobody if the cluster is named',
      agrees: false,
      words: ['--yes', '--allow', 'recover=demo'],
      log: [['plan', true], 'apply'],
      said: 'install new machines for cp-2, cp-3',
    },
  ])('$what', async ({ agrees, words, log, said }) => {
    const world = recovering();
    const { stdout, asked } = await run(world, words, { isTerminal: true, agrees });
    expect(world.log).toEqual(log);
    expect(stdout).toContain(said);
    expect(asked).toHaveLength(words.includes('--yes') ? 0 : 1);
  });

  it.each([
    [['--yes'], '--yes alone does not allow the recovery of cluster demo'],
    [['--yes', '--allow', 'recover=other'], 'recover accepts only --allow recover=demo'],
  ])('%j is rejected before any machine is asked', async (words, message) => {
    const world = recovering();
    const { exitCode, stderr } = await run(world, words);
    expect({ exitCode, log: world.log }).toEqual({ exitCode: 2, log: [] });
    expect(stderr).toContain(message);
  });
});
