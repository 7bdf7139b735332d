import { describe, expect, it } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { PlannedCaRotation } from '../run/plan-cluster-ca-rotation.ts';
import { planJson } from '../../../contract/plan.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerb, FakeVerbs } from '../../../app/testing/fake-verbs.ts';

const loaded = { cluster: { wide: { name: 'demo' }, nodes: [] }, warnings: [] } as unknown as LoadedCluster;

function worldWith(
  isPrepared = false,
  without: readonly string[] = [],
): {
  readonly verbs: FakeVerbs;
  readonly calls: readonly string[];
  readonly prepares: boolean[];
} {
  const { verbs, calls } = plannedWorld({ steps: twoSteps });
  const prepares: boolean[] = [];
  const planned = {
    json: planJson({ cluster: 'demo', desired: 'd', basis: [], steps: twoSteps, texts: {} }),
    refused: [],
    isPrepared,
    without,
    unmanaged: ['shop/Pod/alone'],
    copies: [{ node: 'cp-1', path: '/root/.kube/config', notAfter: '' }],
    snapshot: { cluster: { state: 'unknown' } },
  } as unknown as PlannedCaRotation;
  const rotateCa: FakeVerb<'rotateCa'> = async () => ({
    planClusterCaRotation: async (_loaded, { onlyPrepares }) => {
      prepares.push(onlyPrepares);
      return planned;
    },
  });
  return {
    verbs: { ...verbs, clusterFile: async () => ({ readClusterFile: async () => loaded }), rotateCa },
    calls,
    prepares,
  };
}

const run = ({ verbs }: ReturnType<typeof worldWith>, ...words: readonly string[]) =>
  runOnBench(['rotate', 'ca', ...words], { verbs });

describe('rotate ca', () => {
  it('needs the name of the cluster if nobody is asked, and says how', async () => {
    const world = worldWith();
    for (const [words, message] of [
      [['--yes'], '--yes alone does not allow a CA rotation of cluster demo'],
      [['--yes', '--allow', 'rotate-ca=other'], 'accepts only --allow rotate-ca=demo'],
    ] as const) {
      const { exitCode, stderr } = await run(world, ...words);
      expect({ exitCode, calls: world.calls.includes('apply') }).toEqual({ exitCode: 2, calls: false });
      expect(stderr).toContain(message);
      expect(stderr).toContain('kubewright rotate ca --yes --allow rotate-ca=demo');
    }
  });

  it('says before the run which pods and kubeconfigs it leaves to others, and how to get a new one', async () => {
    const world = worldWith();
    const { exitCode, stdout, stderr } = await run(world, '--yes', '--allow', 'rotate-ca=demo', '-f', 'prod.yaml');
    expect({ exitCode, prepares: world.prepares }).toEqual({ exitCode: 0, prepares: [false] });
    expect(stderr).toContain('restart them after the run: shop/Pod/alone');
    expect(stderr).toContain('cp-1: /root/.kube/config is a copy of an older kubeconfig');
    expect(stdout).toContain(
      'older kubeconfigs no longer work. Get a new one: kubewright kubeconfig -f prod.yaml --merge',
    );
    expect(stdout).toContain('make a new backup');
  });

  it.each([false, true])('shows no details, and advises --prepare only before it has run (%s)', async (isPrepared) => {
    const { stdout, stderr } = await run(worldWith(isPrepared), '--yes', '--allow', 'rotate-ca=demo');
    expect(stdout).not.toContain('why:');
    expect(stderr.includes('--prepare')).toBe(!isPrepared);
  });

  it('with --prepare names the two next steps', async () => {
    const world = worldWith();
    const { stdout } = await run(world, '--prepare', '--yes', '--allow', 'rotate-ca=demo');
    expect(world.prepares).toEqual([true]);
    expect(stdout).toContain('then replace the CAs: kubewright rotate ca\n');
  });

  it('says what a worker needs that it leaves out, and keeps the exceptions in the next command', async () => {
    const kept = '--allow unreachable=w-3 --allow old-pods=shop.web';
    const words = ['--yes', '--allow', 'rotate-ca=demo', ...kept.split(' ')];
    const { exitCode, stderr, stdout: end } = await run(worldWith(false, ['w-3']), ...words);
    expect(end).toContain('kubectl delete node w-3');
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('kubeadm reset there and kubectl delete node w-3')]);
    const { stdout } = await run(worldWith(false, ['w-3']), '--prepare', ...words);
    expect(stdout).toContain(`then replace the CAs: kubewright rotate ca ${kept}\n`);
  });

  it('with --dry-run only shows the plan', async () => {
    const world = worldWith();
    const { exitCode, stdout } = await run(world, '--dry-run');
    expect({ exitCode, applied: world.calls.includes('apply') }).toEqual({ exitCode: 0, applied: false });
    expect(stdout).toContain('prepare the machine');
  });
});
