import { describe, expect, it, vi } from 'vitest';
import { checkCluster } from '../app/deploy/check-cluster.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { makeOlder } from './testing/older-world.ts';

vi.setConfig({ testTimeout: 120_000 });

const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

function dropRecord({ cluster: seen }: SimWorld): void {
  if (seen !== undefined)
    seen.configMaps = Object.fromEntries(
      Object.entries(seen.configMaps).filter(([name]) => name !== 'kube-system/kubewright'),
    );
}

function installByHand(world: SimWorld, ...nodes: readonly string[]): void {
  for (const node of nodes)
    for (const program of ['kubeadm', 'kubelet', 'kubectl'])
      world.machine(node).write(`/usr/local/bin/${program}`, program, { mode: '755' });
}

/**
 * The hardest case: `audit --fix` has left kubewright's endpoint, its proxy and a ledger on every node, and the file
 * matches the cluster in everything.
 */
function madeByKubeadm(): SimWorld {
  const world = copyWorld(deployed, cluster);
  dropRecord(world);
  installByHand(world, ...cluster.nodes.map(({ name }) => name));
  return world;
}

describe('a cluster that kubeadm made, and whose endpoint audit --fix has moved', () => {
  const refusal = {
    code: 'refused',
    message: expect.stringContaining('kubewright did not create') as string,
    hint: expect.stringContaining('kubewright adopt') as string,
  };

  it('is rejected by apply before any change', async () => {
    const world = madeByKubeadm();
    const onRecord = vi.fn<() => void>();
    await expect(applyOn(world, loaded, { onRecord })).rejects.toMatchObject(refusal);
    expect(onRecord).not.toHaveBeenCalled();
  });

  it('is rejected by plan and by apply --check', async () => {
    const world = madeByKubeadm();
    await expect(planOn(world, loaded)).rejects.toMatchObject(refusal);
    const context = {
      fleet: new SimOperator(world).fleet,
      signal: new AbortController().signal,
      onProgress: () => undefined,
      consents: { allowed: [] },
    };
    await expect(world.clock.drive(checkCluster(loaded, context))).rejects.toMatchObject(refusal);
  });

  it("is rejected although a worker has kubewright's programs", async () => {
    const world = copyWorld(deployed, cluster);
    dropRecord(world);
    installByHand(world, 'cp-1', 'cp-2', 'cp-3');
    await expect(planOn(world, loaded)).rejects.toMatchObject(refusal);
  });
});

describe('a cluster that kubewright made', () => {
  it('is finished if the run died right after kubeadm init, before it wrote its ConfigMap', async () => {
    const world = new SimWorld(cluster, new VirtualClock());
    await applyOn(world, loaded, {
      onRecord: ({ operator, records }) => {
        if (records.some((record) => record.type === 'step.finished' && record.step === 'cp-1/init')) operator.kill();
      },
    });
    expect(Object.keys(world.cluster?.configMaps ?? {})).toContain('kube-system/kubeadm-config');
    expect(Object.keys(world.cluster?.configMaps ?? {})).not.toContain('kube-system/kubewright');
    expect((await applyOn(world, loaded)).outcome?.exitCode).toBe(0);
    expect(await judgeWorld(world, cluster)).toEqual([]);
  });

  it('is accepted with the first defaults and without its ConfigMap', async () => {
    const world = copyWorld(deployed, cluster);
    makeOlder(world, cluster);
    dropRecord(world);
    expect((await planOn(world, loaded)).refused).toEqual([]);
  });

  it('is accepted if somebody has replaced the programs on every node', async () => {
    const world = copyWorld(deployed, cluster);
    installByHand(world, ...cluster.nodes.map(({ name }) => name));
    expect((await planOn(world, loaded)).json.steps.map(({ id }) => id)).toContain('cp-1/prepare');
  });
});
