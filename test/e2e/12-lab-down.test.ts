import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freezerOf, readHierarchies } from '../../src/lab/cgroup-hierarchies.ts';
import { setFrozen } from '../../src/lab/cgroups.ts';
import { cgroupName } from '../../src/lab/lab-names.ts';
import { mustKubewright } from '../lab-support/kubewright.ts';
import { requireLabState } from '../../src/lab/lab-state.ts';
import { hostLinkNames, removeNetwork } from '../../src/lab/network.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { clearLab, raiseLab } from '../lab-support/test-lab.ts';

const LAB = 'kwfrozen';

it('lab down ends a process in a container that runc has left frozen', async () => {
  const container = join(cgroupName({ lab: LAB, name: 'cp-1' }), 'pod/container');
  const directory = dirname(freezerOf(await readHierarchies(), container)!.switch);
  const child = spawn('cat');
  const ended = once(child, 'exit');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'cgroup.procs'), String(child.pid));
  onTestFinished(() => setFrozen(container, false));
  await setFrozen(container, true);
  await mustKubewright(['lab', 'down', '--name', LAB]);
  expect(await ended).toEqual([null, 'SIGKILL']);
});

it('a lab whose bridge is on the host, as in earlier versions, starts and goes down', async () => {
  const lab = { name: 'kwbridged', subnet: '10.88.152.0/24', controlPlanes: 0, workers: 1 };
  onTestFinished(() => clearLab(lab));
  await raiseLab(lab);
  await mustKubewright(['lab', 'cut', `${lab.name}/w-1`]);
  await removeNetwork(lab.name);
  const { index } = await requireLabState(lab.name);
  const [bridge, link] = [`kw${index}-br`, `vb-kw${index}-w-1`];
  const stdin = `link add ${bridge} type bridge\nlink set ${bridge} alias kubewright-lab-${lab.name}\n`;
  await runProgram('ip', ['-batch', '-'], { stdin });
  const present = async () => (await hostLinkNames()).filter((name) => name === bridge || name === link);
  await raiseLab(lab);
  expect(await present()).toEqual([bridge, link]);
  await clearLab(lab);
  expect(await present()).toEqual([]);
});
