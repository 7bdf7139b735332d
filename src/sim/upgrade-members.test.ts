import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import type { SimMember } from './sim-cluster.ts';
import { SimWorld } from './sim-world.ts';
import { podVersion } from './versions.ts';

vi.setConfig({ testTimeout: 120_000 });
const old = clusterOf(plainEntry);
const wanted = clusterOf({ ...plainEntry, version: '1.37.2' });
const deployed = new SimWorld(old, new VirtualClock());
await applyOn(deployed, loadedOf(old));
const removed: SimMember = {
  id: 'dead',
  name: 'cp-0',
  peerURL: 'https://10.0.0.10:2380',
  clientURL: 'https://10.0.0.10:2379',
  isLearner: false,
};

it.each<readonly [string, SimWorld['listedBy'], string]>([
  [
    'one member lists a removed one',
    (node, all) => (node === 'cp-3' ? [...all, removed] : all),
    'cp-0 (dead, https://10.0.0.10:2380) is listed by cp-3, but not by cp-1, cp-2',
  ],
  [
    'all list a member without a node',
    (_node, all) => [...all, removed],
    'cp-0 (dead, https://10.0.0.10:2380) belongs to no control plane',
  ],
  [
    'a voter is a learner again',
    (_node, all) => all.map((each) => ({ ...each, isLearner: each.name === 'cp-2' })),
    'cp-2 is not a voting member in its own list',
  ],
])('an upgrade is refused before any change if %s', async (_what, listedBy, words) => {
  const world = copyWorld(deployed, wanted);
  world.listedBy = listedBy;
  await expect(planOn(world, loadedOf(wanted))).rejects.toMatchObject({
    code: 'refused',
    answer: {
      findings: [{ code: 'etcd-members-differ', evidence: expect.arrayContaining([expect.stringContaining(words)]) }],
    },
  });
});

it.each([
  ['cp-2', 'cp-2/upgrade'],
  ['cp-3', 'cp-3/upgrade'],
])('if the new etcd of %s brings back a removed member, this run and the next stop before %s', async (name, next) => {
  const world = copyWorld(deployed, wanted);
  world.listedBy = (node, all) =>
    node === name && podVersion(world.machine(node), 'etcd') === '3.7.0' ? [...all, removed] : all;
  const failures = async () =>
    (await applyOn(world, loadedOf(wanted))).outcome?.failed.map(({ step, error }) => [step, error.message]);
  const stopped = [[next, expect.stringContaining('cp-0')]];
  expect([await failures(), await failures()]).toEqual([stopped, stopped]);
  world.listedBy = (_node, all) => all;
  expect(await failures()).toEqual([]);
});
