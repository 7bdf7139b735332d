import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freezerOf, readHierarchies } from '../../src/lab/cgroup-hierarchies.ts';
import { setFrozen } from '../../src/lab/cgroups.ts';
import { cgroupName } from '../../src/lab/lab-names.ts';
import { mustKubewright } from '../lab-support/kubewright.ts';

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
