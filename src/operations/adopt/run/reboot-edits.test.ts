import { expect, it, vi } from 'vitest';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { planOn } from '../../../sim/deployment.ts';
import { calicoAgent } from '../../../sim/sim-agents.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import {
  adopted,
  changeShared,
  completedFile,
  deployed,
  draft,
  edited,
  finishOn,
  foreign,
  run,
} from '../testing/adopting.ts';

vi.setConfig({ testTimeout: 300_000 });

async function noticesOf(world: SimWorld, loaded: LoadedCluster, version = '1.37.2'): Promise<readonly string[]> {
  world.said.length = 0;
  await planOn(world, await edited(loaded, (file) => file.setIn(['spec', 'kubernetes', 'version'], version)));
  return world.said.filter((line) => /^notice: (after a reboot|a drain)/.test(line));
}

it('the plan of a drain has a notice for each edit, until the cluster has it', async () => {
  const world = foreign('kubespray');
  world.cluster!.plugin = { startsPodsEarly: true };
  const loaded = await completedFile(world);
  expect([...(await adopted(world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
  expect(await noticesOf(world, loaded)).toEqual([
    expect.stringMatching(/NetworkPolicies.*hand-over, in addons\/calico\/calico.yaml.*: 30,.*apply$/),
    expect.stringMatching(/DNS.*addons\/coredns\/coredns.yaml, change lameduck 5s to lameduck 15s/),
  ]);
  expect(await noticesOf(world, loaded, '1.36.3')).toEqual([]);

  changeShared(world, 'lameduck 5s', 'lameduck 15s');
  const name = 'kube-system/DaemonSet/calico-node';
  const { workloads } = world.cluster!;
  world.cluster!.workloads = { ...workloads, [name]: { ...workloads[name]!, agent: calicoAgent('3.29.7') } };
  expect(await noticesOf(world, loaded)).toEqual([expect.stringMatching(/First upgrade Calico to 3\.30/)]);
  world.cluster!.plugin = undefined;
  expect(await noticesOf(world, loaded)).toEqual([]);
});

it('a cluster that kubewright has made gets no such notice', async () => {
  const loaded = await edited(draft, (file) => file.setIn(['spec', 'dns', 'provider'], 'none'));
  expect(await noticesOf(copyWorld(deployed, draft.cluster), loaded)).toEqual([]);
});
