import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventSchema } from '../../../src/contract/event.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { FROM, FROM_SOURCE, testPatchUpgrade } from '../../lab-support/patch-upgrade.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { changesSince, stateOf, UFW_ON, type MachineState } from '../../lab-support/stock-systems.ts';
import { clearLab, machinesOf, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwstock', subnet: '10.88.205.0/24', controlPlanes: 1, workers: 1 };
/** The worker is the imitation with the most differences from Debian. The life `machines` has others. */
const SYSTEMS = ['debian-12', 'ubuntu-26.04-like'];
const NO_LOCALHOST = `sed -i '/^127\\.0\\.0\\.1[[:space:]]/d' /etc/hosts`;

const clusterFile = join(scratchDirectory(), 'cluster.yaml');
const write = (settings: object): Promise<void> =>
  writeClusterFile(LAB.name, clusterFile, {}, { kubernetes: { version: FROM }, machines: settings });
let machines: readonly Machine[];
let before: ReadonlyMap<string, MachineState>;

beforeAll(async () => {
  await clearLab(LAB);
  for (const [workers, system] of SYSTEMS.entries()) {
    const counts = ['--control-planes', '1', '--workers', String(workers)];
    await mustKubewright(['lab', 'up', '--name', LAB.name, '--subnet', LAB.subnet, ...counts, '--os', system]);
  }
  machines = await machinesOf(LAB.name);
  await read(machines[1]!, `${NO_LOCALHOST} && ${UFW_ON}`);
  before = await askEach(machines, stateOf);
});

afterAll(() => clearLab(LAB));

it('stops at the firewall of a worker like Ubuntu, and names the key that opens it', async () => {
  await write({});
  const { exitCode, stdout, stderr } = await kubewright(['apply', '-f', clusterFile, '--check']);
  expect(exitCode, stdout + stderr).toBe(5);
  expect(stdout + stderr).toMatch(/firewall-active[^]*spec\.machines\.firewall: open/);
});

it('makes the machines nodes with one apply, which ends verified', async () => {
  await write({ firewall: 'open', swap: 'disable', selinux: 'label', kernelModules: 'install' });
  const { stdout } = await mustKubewright(['apply', '-f', clusterFile, '--yes', '-o', 'json', ...FROM_SOURCE]);
  expect(eventSchema.parse(JSON.parse(stdout.trimEnd().split('\n').at(-1)!))).toMatchObject({
    type: 'run.finished',
    verification: { ok: true, findings: [], unknown: [] },
  });
  const again = await kubewright(['plan', '-f', clusterFile, '--exit-code', '--details']);
  expect(again.exitCode, again.stdout).toBe(0);
});

testPatchUpgrade(clusterFile, ['cp-1', 'w-1']);

it('gives back what was there', async () => {
  await mustKubewright(['reset', '-f', clusterFile, '--yes', '--allow', `reset=${LAB.name}`]);
  const changes = await askEach(machines, (machine) => changesSince(machine, before.get(machine.name)!));
  expect([...changes.values()].flat()).toEqual([]);
});
