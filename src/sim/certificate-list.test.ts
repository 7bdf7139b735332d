import { expect, it } from 'vitest';
import { listCertificates } from '../app/inspect/list-certificates.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import type { Mark } from '../facts/damage/flaws.ts';
import { KUBELET_CLIENT_CERTIFICATE, manifestPath } from '../facts/kubernetes-paths.ts';
import { encoded } from '../facts/testing/recorded-answers.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from './deployment.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { printFileHealth } from '../facts/testing/damage-answers.ts';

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

it('an empty certificate or key is a damage only on a node that has joined', async () => {
  const world = new SimWorld(cluster, new VirtualClock());
  await applyOn(world, loadedOf(cluster));
  const damagedWith = async (marks: readonly Mark[]) => {
    const flaws = { [KUBELET_CLIENT_CERTIFICATE]: 'empty', '/etc/kubernetes/pki/sa.key': 'empty' } as const;
    const health = encoded({ filehealth: printFileHealth({ flaws, marks }) });
    const hosts = [...new SimOperator(world).fleet].map(([name, host]) => {
      const read: typeof host.read = async (script, options) =>
        JSON.stringify({ ...JSON.parse(await host.read(script, options)), ...JSON.parse(health) });
      return [name, { ...host, read }] as const;
    });
    return (await listCertificates({ cluster, fleet: new Map(hosts), signal: new AbortController().signal })).damaged;
  };
  const damaged = await damagedWith(['installed']);
  expect(damaged).toContainEqual({ node: 'w-1', path: KUBELET_CLIENT_CERTIFICATE });
  expect(damaged).toContainEqual({ node: 'cp-1', path: '/etc/kubernetes/pki/sa.key' });
  expect(damaged).not.toContainEqual({ node: 'w-1', path: '/etc/kubernetes/pki/sa.key' });
  expect(await damagedWith(['installed', 'join'])).toBeUndefined();
});
