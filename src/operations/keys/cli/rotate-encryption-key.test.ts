import { describe, expect, it } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import type { RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { planJson } from '../../../contract/plan.ts';
import { AppError } from '../../../errors/app-error.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerb, FakeVerbs } from '../../../app/testing/fake-verbs.ts';

function rotating(refusal?: AppError): { readonly verbs: FakeVerbs; readonly log: unknown[] } {
  const log: unknown[] = [];
  const { verbs } = plannedWorld({ steps: twoSteps });
  const json = planJson({ cluster: 'demo', desired: 'd', basis: [], steps: twoSteps, texts: {} });
  const rotate: FakeVerb<'rotate'> = async () => ({
    planEncryptionKeyRotation: async (_loaded: LoadedCluster, { purpose }: SettleContext) => {
      log.push(['plan', purpose.kind === 'run']);
      if (refusal !== undefined) throw refusal;
      return { json, refused: [], snapshot: { cluster: { state: 'unknown' } } } as unknown as RunnablePlan;
    },
  });
  const apply: FakeVerb<'apply'> = async () => {
    log.push('apply');
    return (await verbs.apply?.()) ?? Promise.reject(new Error('nobody applies'));
  };
  return { verbs: { ...verbs, rotate, apply }, log };
}

const run = (world: ReturnType<typeof rotating>, words: readonly string[], options: object = {}) =>
  runOnBench(['rotate', 'encryption-key', ...words], { verbs: world.verbs, ...options });

describe('rotate encryption-key', () => {
  it('with --dry-run shows the plan and changes nothing', async () => {
    const world = rotating();
    const { stdout, exitCode } = await run(world, ['--dry-run']);
    expect({ exitCode, log: world.log }).toEqual({ exitCode: 0, log: [['plan', false]] });
    expect(stdout).toContain('prepare the machine');
  });

  it.each([
    ['carries the plan out after a yes', true, ['--file', 'x.yaml'], [['plan', true], 'apply']],
    ['leaves all as it is after a no', false, [], [['plan', true]]],
    ['asks nobody with --yes', false, ['--yes'], [['plan', true], 'apply']],
  ] as const)('%s', async (_what, agrees, words, log) => {
    const world = rotating();
    const { stdout, asked } = await run(world, words, { isTerminal: true, agrees });
    expect(world.log).toEqual(log);
    expect(stdout).toContain('2 steps on 1 node. --dry-run shows the details');
    expect(asked).toHaveLength(words.includes('--yes' as never) ? 0 : 1);
  });

  it('says why a key cannot be replaced, and what to do', async () => {
    const { exitCode, stderr } = await run(
      rotating(new AppError('refused', 'cluster demo does not encrypt Secrets', { hint: 'encrypt them first' })),
      ['--yes'],
    );
    expect(exitCode).toBe(5);
    expect(stderr).toContain('does not encrypt Secrets');
    expect(stderr).toContain('encrypt them first');
  });
});
