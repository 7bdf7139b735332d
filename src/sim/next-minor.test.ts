import { expect, it } from 'vitest';
import type { Consent } from '../app/consents/consents.ts';
import { planWithArtifacts, type MadeFor } from './plan-with-artifacts.ts';
import { releaseWith } from '../app/releases/settle-release.ts';
import { acceptedMinors, releases } from '../catalogue/catalogue.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import type { Cluster } from '../model/cluster.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, madeFor, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { leftBehind } from './testing/left-behind.ts';

const NEXT = acceptedMinors.at(-1)!.minor;
const CANDIDATE = `${NEXT}.0-rc.0`;
const FLAG = `--allow next-minor=${NEXT}`;

const at = (version: string, nodes = plainEntry.nodes): Cluster => clusterOf({ ...plainEntry, nodes, version });

function planToRun(world: SimWorld, cluster: Cluster, allowed: readonly Consent[] = [], made: MadeFor = madeFor) {
  const purpose = { kind: 'run', consents: { allowed } } as const;
  const context = { fleet: new SimOperator(world).fleet, signal: never(), onProgress: () => undefined, purpose };
  return world.clock.drive(planWithArtifacts(loadedOf(cluster), made, context));
}

async function applied(before: SimWorld | undefined, cluster: Cluster): Promise<SimWorld> {
  const world = before === undefined ? new SimWorld(cluster, new VirtualClock()) : copyWorld(before, cluster);
  world.deeds.push(...(before?.deeds ?? []));
  const { outcome } = await applyOn(world, loadedOf(cluster));
  expect(outcome?.failed.map(({ step, error }) => [step, error.message])).toEqual([]);
  expect(leftBehind(world, cluster.wide.kubernetesVersion)).toEqual([]);
  expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);
  expect(await judgeWorld(world, cluster)).toEqual([]);
  return world;
}

it('creates a cluster with the next minor version only with the word that names it', async () => {
  const cluster = at(CANDIDATE);
  const world = new SimWorld(cluster, new VirtualClock());
  expect(await planOn(world, loadedOf(cluster))).toMatchObject({
    consentsNeeded: [{ code: 'next-minor', node: NEXT }],
    json: { allow: [`next-minor=${NEXT}`] },
  });
  for (const allowed of [[], [{ code: 'next-minor' }], [{ code: 'next-minor', node: '1.99' }]])
    await expect(planToRun(world, cluster, allowed)).rejects.toMatchObject({ hint: expect.stringContaining(FLAG) });
  expect((await planToRun(world, cluster, [{ code: 'next-minor', node: NEXT }])).consentsNeeded).toEqual([]);
  await applied(undefined, cluster);
});

it('upgrades to a candidate with the word, and then adds a node and gets the release without it', async () => {
  const old = await applied(undefined, at(releases.at(-1)!.kubernetes));
  await expect(planToRun(copyWorld(old, at(CANDIDATE)), at(CANDIDATE))).rejects.toThrow(
    `not tested with Kubernetes ${NEXT}`,
  );
  let world = await applied(old, at(CANDIDATE));
  const nodes = [...plainEntry.nodes, { ...plainEntry.nodes.at(-1)!, name: 'w-2', address: '10.0.0.22' }];
  for (const cluster of [at(CANDIDATE, nodes), at(`${NEXT}.0`, nodes)]) {
    expect((await planOn(copyWorld(world, cluster), loadedOf(cluster))).consentsNeeded).toEqual([]);
    world = await applied(world, cluster);
  }
  await expect(planOn(world, loadedOf(at(CANDIDATE, nodes)))).rejects.toMatchObject({
    details: [expect.stringContaining('cannot roll back')],
  });
});

it('needs no word for the newest known minor version, and rolls back from it', async () => {
  const [older, newest] = [at(releases.at(-2)!.kubernetes), at(releases.at(-1)!.kubernetes)];
  const old = await applied(undefined, older);
  expect((await planToRun(copyWorld(old, newest), newest)).consentsNeeded).toEqual([]);
  const upgraded = await applied(old, newest);
  expect((await planOn(copyWorld(upgraded, older), loadedOf(older))).consentsNeeded).toEqual([{ code: 'downgrade' }]);
  await applied(await applied(upgraded, older), newest);
});

it('asks for the word before the first of several upgrades', async () => {
  const world = copyWorld(await applied(undefined, at(releases.at(-2)!.kubernetes)), at(CANDIDATE));
  await expect(planToRun(world, at(CANDIDATE))).rejects.toThrow('not tested');
});

it('rejects a minor version of etcd that it does not know', async () => {
  const made = madeFor(CANDIDATE);
  const release = releaseWith(CANDIDATE, { ...made.release.tags, etcd: '3.99.0-0' });
  const world = new SimWorld(at(CANDIDATE), new VirtualClock());
  await expect(
    planToRun(world, at(CANDIDATE), [{ code: 'next-minor', node: NEXT }], () => ({ ...made, release })),
  ).rejects.toThrow('has etcd 3.99.0');
});
