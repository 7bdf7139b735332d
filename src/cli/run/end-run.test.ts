import { describe, expect, it } from 'vitest';
import { runOnBench, type BenchOptions } from '../testing/cli-bench.ts';
import { plannedWorld } from '../testing/planned-cluster.ts';

/** Runs `apply`, and returns the run that the plan should end. Nothing is loaded before the user agrees. */
async function apply(words: readonly string[], options: BenchOptions = {}) {
  const { verbs, calls } = plannedWorld();
  const taken: (string | undefined)[] = [];
  const plan: NonNullable<typeof verbs.plan> = async () => {
    const { planCluster } = await verbs.plan!();
    return {
      planCluster: async (loaded, context) => {
        taken.push(context.purpose.kind === 'run' ? context.purpose.endRun : undefined);
        return await planCluster!(loaded, context);
      },
    };
  };
  const run = await runOnBench(['apply', '--end-run', 'r9', ...words], { ...options, verbs: { ...verbs, plan } });
  return { ...run, calls, taken };
}

describe('--end-run', () => {
  it('is refused where nobody can answer and --yes is not given, before anything is read or dialled', async () => {
    for (const { exitCode, stdout, stderr, calls } of [
      await apply([]),
      await apply(['-o', 'json'], { isTerminal: true }),
    ])
      expect({ exitCode, said: stdout + stderr, calls }).toEqual({
        exitCode: 2,
        said: expect.stringContaining('add --yes'),
        calls: [],
      });
  });

  it('asks a person at once, who may say no', async () => {
    expect(await apply([], { isTerminal: true })).toMatchObject({
      exitCode: 130,
      stdout: 'nothing was changed\n',
      asked: ['End run r9 now? It stays ended even if you decline the plan.'],
      calls: [],
    });
    expect((await apply([], { isTerminal: true, agrees: true })).taken).toEqual(['r9']);
  });

  it('is not denied when the plan is declined after it', async () =>
    expect(await apply([], { isTerminal: true, agrees: (question) => question.includes('r9') })).toMatchObject({
      exitCode: 130,
      stdout: expect.stringContaining(
        'nothing was changed, but run r9 was ended. The next kubewright apply continues from there\n',
      ),
      taken: ['r9'],
    }));

  it('is done with --yes', async () =>
    expect(await apply(['--yes'])).toMatchObject({ exitCode: 0, taken: ['r9'], asked: [] }));

  it.each([
    ['apply', '--check'],
    ['reset', '--dry-run'],
  ])('is refused by %s %s, which changes nothing', async (command, flag) =>
    expect(await runOnBench([command, flag, '--yes', '--end-run', 'r9'])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(`${flag} changes nothing`),
    }),
  );
});
