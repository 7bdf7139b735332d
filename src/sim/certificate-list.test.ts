import { expect, it } from 'vitest';
import { listCertificates } from '../app/inspect/list-certificates.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from './deployment.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

const cluster = clusterOf(plainEntry);

it('certificates are listed while no API server answers', async () => {
  const world = new SimWorld(cluster, new VirtualClock());
  await applyOn(world, loadedOf(cluster));
  const list = () =>
    listCertificates({ cluster, fleet: new SimOperator(world).fleet, signal: new AbortController().signal });
  const before = await list();
  expect(new Set(before.certificates.map(({ node }) => node))).toEqual(new Set(['cp-1', 'cp-2', 'cp-3', 'w-1']));
  for (const machine of world.machines.values()) machine.remove(manifestPath('kube-apiserver'));
  expect(world.clusterVia(world.machine('cp-1')).state).toBe('unknown');
  expect(await list()).toEqual({ ...before, time: expect.any(String) as string, unknown: [] });
});
