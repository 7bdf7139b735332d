import { beforeAll, expect, it } from 'vitest';
import { actionKinds, kindOf } from '../actions/kinds.ts';
import { actionExamples } from '../actions/testing/action-examples.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { CONTAINERD_CONFIG, DROP_INS_DIR, OWN_DROP_IN } from '../facts/machine/runtime-config.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import { rotateSaKeyOn } from '../operations/keys/testing/simulated-commands.ts';
import { cordonsOn, rebootsOn } from '../operations/reboot/testing/simulated-commands.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, type Command } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

const plain = fileWith();
const choice = { names: ['w-1'], pools: [], isAll: false };
const reboot = rebootsOn({ choice, reboots: 'always', updates: false });
const applying =
  (...file: Parameters<typeof fileWith>): Command =>
  (world) =>
    applyOn(world, fileWith(...file));
const writing = (path: string, content: string): Command =>
  applying(`os: { files: { ${path}: { content: ${JSON.stringify(content)} } } }`);
const newKubeletSetting = applying('kubelet: { config: { maxPods: 200 } }');
const newRuntimeSetting = writing(`${DROP_INS_DIR}/20-other.toml`, 'version = 3\n');
const upgrade = applying(undefined, undefined, '1.37.3');

const GPU = `${DROP_INS_DIR}/99-gpu.toml`;
const NO_PROGRAM = `no-runtime-program|containerd.service|${GPU}|gpu /opt/gpu/runtime`;
const BAD_CONFIG = `rejected-file|kubelet.service|${KUBELET_CONFIG}|failed to decode`;
const badFlag = (name: string): string =>
  `rejected-flag|kubelet.service|/etc/default/kubelet|failed to parse kubelet flag: unknown flag: --${name}`;

let deployed: SimWorld;
beforeAll(async () => {
  deployed = new SimWorld(plain.cluster, new VirtualClock());
  await applyOn(deployed, plain);
});

/** w-1 reports this line if it is asked about the line's unit. */
function withFault(line: string): { world: SimWorld; asked: string[] } {
  const [world, asked] = [copyWorld(deployed, plain.cluster), [] as string[]];
  const [, unit = ''] = line.split('|');
  for (const machine of world.machines.values())
    machine.askNextStart = ({ units, reboots }) => {
      asked.push(machine.name);
      return machine.name === 'w-1' && (unit === 'machine' ? reboots : units.includes(unit)) ? `${line}\n` : '';
    };
  return { world, asked };
}

it.each<readonly [string, Command, string]>([
  ['a reboot', reboot, NO_PROGRAM],
  ['a reboot with a missing disk', reboot, 'no-device|machine|/etc/fstab|/dev/sdb for /data'],
  ['a restart of containerd', newRuntimeSetting, NO_PROGRAM],
  ['a new setting of the kubelet', newKubeletSetting, badFlag('max-pod')],
  ['an upgrade', upgrade, badFlag('max-pod')],
  ['a rotation', rotateSaKeyOn, BAD_CONFIG],
])('refuses %s with the name of the file, and changes nothing', async (_name, command, line) => {
  const { world } = withFault(line);
  const before = JSON.stringify([world.cluster?.nodes, world.deeds]);
  await expect(command(world, plain)).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringMatching(/^w-1 would not work after .*; nothing was changed$/),
    details: [expect.stringContaining(`w-1: ${line.split('|')[2]}: `)],
  });
  expect(JSON.stringify([world.cluster?.nodes, world.deeds])).toBe(before);
});

it.each<readonly [string, Command, string]>([
  ['rewrites the file', writing(GPU, 'version = 3\n'), NO_PROGRAM],
  ['lets kubeadm rewrite the file', upgrade, BAD_CONFIG],
  [
    'brings the program',
    applying(
      `os: { files: { /opt/gpu/runtime: { content: x, mode: '755' }, ${DROP_INS_DIR}/a.toml: { content: 'version = 3' } } }`,
    ),
    NO_PROGRAM,
  ],
  [
    'defines the runtime',
    applying('containerd: { runtimes: { gpu: { options: { BinaryName: /opt/gpu/runtime } } } }'),
    `no-runtime|containerd.service|${GPU}|gpu`,
  ],
  ['brings a kubelet that may know the flag', upgrade, badFlag('config-dir')],
  ['restarts only the other service', newKubeletSetting, NO_PROGRAM],
  ['empties /run', reboot, 'no-program|kubelet.service|/run/systemd/system/kubelet.service.d/a.conf|/bin/gone'],
  ['could not check', reboot, `unchecked|containerd.service|${CONTAINERD_CONFIG}|no answer`],
])('runs a plan that %s', async (_name, command, line) => {
  const { world, asked } = withFault(line);
  expect((await command(world, plain)).outcome).toMatchObject({ result: 'succeeded' });
  expect(asked).toContain('w-1');
});

it('reboots a node that is down already', async () => {
  const { world, asked } = withFault('no-device|machine|/etc/fstab|/dev/sdb for /data');
  world.machine('w-1').stop('kubelet.service');
  expect((await reboot(world, plain)).outcome).toMatchObject({ result: 'succeeded' });
  expect(asked).toEqual(['w-1']);
});

it.each<readonly [string, Command]>([
  ['no changes', applyOn],
  ['a label', applying(undefined, [controlPlane(1), workerLine(1, 'labels: { a: b }'), workerLine(2)])],
  ['a drain', cordonsOn({ choice, want: 'drained' })],
])('asks nothing for %s', async (_name, command) => {
  const { world, asked } = withFault(`rejected-config|containerd.service|${OWN_DROP_IN}|no TOML`);
  expect((await command(world, plain)).outcome).toMatchObject({ result: 'succeeded' });
  expect(asked).toEqual([]);
});

it('knows every kind that restarts containerd or the kubelet, unless it repairs, joins or resets a node', () => {
  const silent = actionKinds.filter((kind) =>
    actionExamples.some(
      (action) =>
        action.kind === kind &&
        kindOf(action).restarts().length === 0 &&
        /(?<!run )systemctl (reboot|\S*start (kubelet|containerd))/.test(kindOf(action).script().shell),
    ),
  );
  expect(silent.toSorted()).toEqual([
    'etcd-alone',
    'etcd-set-aside',
    'given-back',
    'kubeadm-join',
    'member-rebuilt',
    'node-set-aside',
  ]);
});
