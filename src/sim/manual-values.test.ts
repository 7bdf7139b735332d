import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import { withFields, withValue } from '../planners/documents/yaml-edit.ts';
import { manualValues } from '../planners/upgrade/manual-values.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 300_000 });

const SPEC = 'kubelet: { config: { maxPods: 50 } }';
const upgrade = (spec = SPEC) => fileWith(spec, undefined, '1.36.8');
const deployed = new SimWorld(fileWith().cluster, new VirtualClock());
await applyOn(deployed, fileWith(SPEC));

function edited(node: string, path: string, edit: (text: string) => string | undefined): SimWorld {
  const world = copyWorld(deployed, fileWith().cluster);
  world.machine(node).write(path, edit(world.machine(node).text(path))!);
  return world;
}
const withSysctls = () =>
  edited('w-2', KUBELET_CONFIG, (text) => withFields(text, { allowedUnsafeSysctls: ['net.*'] }));
const withMemory = () =>
  edited('cp-1', manifestPath('etcd'), (text) =>
    withValue(text, 'spec.containers.0.resources', { limits: { memory: '2Gi' } }),
  );

it.each([
  ['w-2', withSysctls, 'has kubelet.config.allowedUnsafeSysctls: ["net.*"]'],
  ['cp-1', withMemory, 'has etcd.resources.limits.memory: 2Gi'],
])('an upgrade needs a flag to drop a manual value on %s, and shows its line', async (node, world, word) => {
  const { json, snapshot } = await planOn(world(), upgrade());
  expect(json.allow).toEqual([`flags-dropped=${node}`]);
  expect(manualValues(upgrade().cluster, snapshot)).toMatchObject([{ node, word }]);
});

it.each([
  [
    'the file has the value',
    withSysctls,
    upgrade("kubelet: { config: { maxPods: 50, allowedUnsafeSysctls: ['net.*'] } }"),
  ],
  ['the file drops a value that it had', () => copyWorld(deployed, fileWith().cluster), upgrade('ssh: {}')],
  ['the plan lists the edit as drift', withSysctls, fileWith(SPEC)],
])('needs no flag if %s', async (_what, world, file) => {
  const { snapshot, json } = await planOn(world(), fileWith(SPEC));
  const isUpgrade = file.cluster.wide.kubernetesVersion === '1.36.8';
  expect(isUpgrade ? manualValues(file.cluster, snapshot) : json.allow).toEqual([]);
});
