import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { installPackage } from '../debian-packages.ts';
import { start } from '../kubewright.ts';
import { ask, askEach, read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';
import { inventoryIn } from './kubespray-inventory.ts';

/** Lab machines reach no mirror of Debian. They get the packages that the playbook uses, and it installs no others. */
const PACKAGES = ['python3-apt', 'iputils-ping', 'ipset'];
const NO_PACKAGES = JSON.stringify({ pkgs: {} });
const SHOWN = 6000;

/** Runs Kubespray's `cluster.yml` with the inventory in `directory`, which also gets the log. */
export async function runKubespray(machines: readonly Machine[], checkout: string, directory: string): Promise<void> {
  await askEach(machines, async (machine) => {
    const { exitCode } = await ask(machine, `dpkg -s ${PACKAGES.join(' ')}`);
    const downloads = join(directory, 'packages', machine.name);
    if (exitCode !== 0) await installPackage(machine, PACKAGES, downloads, { deadlineMs: 600_000 });
  });
  rmSync(join(directory, 'packages'), { recursive: true, force: true });
  const words = ['-i', inventoryIn(directory), '-e', NO_PACKAGES, 'cluster.yml'];
  const { exitCode, stdout, stderr } = await start('ansible-playbook', words, {
    cwd: checkout,
    env: { ANSIBLE_CACHE_PLUGIN: 'memory' },
    onLine: (line) => appendFileSync(join(directory, 'ansible.log'), `${line}\n`),
  }).ended;
  if (exitCode !== 0) throw new Error(`Kubespray ended with ${exitCode}\n${stdout.slice(-SHOWN)}\n${stderr}`);
  await askEach(machines, (machine) => read(machine, 'rm -r /tmp/releases'));
}
