import { describe, expect, it } from 'vitest';
import type { PlanContext } from '../../app/deploy/plan-context.ts';
import { AppError } from '../../errors/app-error.ts';
import { runOnBench, type BenchOptions } from '../testing/cli-bench.ts';
import { plannedWorld, type PlannedWorld } from '../testing/planned-cluster.ts';

/** `apply` of an upgrade from 1.35 to 1.37, whose first plan reaches 1.36.3. */
async function apply(
  words: readonly string[],
  { world, second, ...options }: BenchOptions & { readonly world?: PlannedWorld; readonly second?: () => never } = {},
) {
  const { verbs, calls } = plannedWorld(world);
  const contexts: PlanContext[] = [];
  const plan: NonNullable<typeof verbs.plan> = async () => {
    const { planCluster } = await verbs.plan!();
    return {
      planCluster: async (loaded, context) => {
        contexts.push(context);
        const planned = await planCluster!(loaded, context);
        if (context.mode.kind === 'next-version') return second === undefined ? planned : second();
        return { ...planned, json: { ...planned.json, stages: ['1.36.3', '1.37.2'] } };
      },
    };
  };
  const run = await runOnBench(['apply', ...words], { ...options, verbs: { ...verbs, plan } });
  return { ...run, calls, contexts };
}

const PLAN_RUN_CHECK = ['plan', 'apply', 'verify'];

describe('an upgrade over two minor versions', () => {
  it('has one plan, one run and one check for each', async () => {
    const { exitCode, stdout, stderr, calls, contexts } = await apply(['--yes']);
    expect({ exitCode, calls }).toEqual({
      exitCode: 0,
      calls: ['read default', 'open', ...PLAN_RUN_CHECK, ...PLAN_RUN_CHECK, 'close'],
    });
    expect(stdout).toContain(
      'this plan upgrades the cluster to 1.36.3. apply verifies that, then plans the upgrade to 1.37.2\n',
    );
    expect(stderr).toContain('the cluster has Kubernetes 1.36.3 now. Planning the upgrade to 1.37.2');
    expect(contexts.map(({ mode }) => mode.kind)).toEqual(['apply', 'next-version']);
  });

  it('asks for each, and stays at the first one if the second is declined', async () => {
    let asked = 0;
    const { exitCode, stdout, calls } = await apply([], { isTerminal: true, agrees: () => (asked += 1) === 1 });
    expect({ exitCode, asked, calls }).toEqual({
      exitCode: 130,
      asked: 2,
      calls: ['read default', 'open', ...PLAN_RUN_CHECK, 'plan', 'close'],
    });
    expect(stdout).toContain(
      'the cluster stays at Kubernetes 1.36.3. The next kubewright apply continues from there\n',
    );
  });

  it('stops where the checks find an error, and continues with apply', async () => {
    const found = [
      {
        code: 'node-ready',
        severity: 'error',
        node: 'cp-1',
        title: 'the node is not Ready',
        evidence: [],
        why: 'it takes no pods',
        fix: 'look at it',
      },
    ] as const;
    const { exitCode, stdout, calls } = await apply(['--yes'], { world: { found } });
    expect({ exitCode, calls }).toEqual({ exitCode: 7, calls: ['read default', 'open', ...PLAN_RUN_CHECK, 'close'] });
    expect(stdout).toContain('next: fix the problems above. Then continue with kubewright apply\n');
  });

  it('carries out only the first one with --until, because that worker has not shown the new version', async () => {
    const { exitCode, stdout, calls } = await apply(['--yes', '--until', 'w-1']);
    expect({ exitCode, calls }).toEqual({ exitCode: 0, calls: ['read default', 'open', ...PLAN_RUN_CHECK, 'close'] });
    expect(stdout).toContain('next: kubewright apply   # upgrades the other workers, then continues with 1.37.2\n');
  });

  it('names the same source for the run after --until', async () =>
    expect((await apply(['--yes', '--until', 'w-1', '--source', 'go'])).stdout).toContain(
      'next: kubewright apply --source go   #',
    ));

  it('reports an error before the second one together with what was reached', async () => {
    const second = (): never => {
      throw new AppError('refused', 'preflight found 1 warning', {
        changed: 'nothing',
        hint: 'add --allow removed-apis-used',
      });
    };
    const { exitCode, stderr } = await apply(['--yes'], { second });
    expect(exitCode).toBe(5);
    expect(stderr).toContain(
      'error: the cluster has Kubernetes 1.36.3, and the upgrade stopped there: preflight found 1 warning; ' +
        'nothing else was changed [refused]\nnext: add --allow removed-apis-used',
    );
  });
});
