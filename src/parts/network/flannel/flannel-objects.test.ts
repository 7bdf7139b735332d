import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { defaultVersion, release } from '../../../catalogue/catalogue.ts';
import { ALL_FEATURES } from '../../../model/features.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { flannelObjects } from './flannel-objects.ts';

interface DaemonSet {
  readonly spec: { template: { spec: { containers: { name: string; command: string[] }[] } } };
}

const CONFIG = '/etc/cni/net.d/10-flannel.conflist';

/** Starts the container's real script below a folder. Its pauses leave the file `waits`. */
function startInstaller() {
  const root = mkdtempSync(join(tmpdir(), 'kw-flannel-'));
  const write = (path: string): void => {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, '');
  };
  [
    '/flannel',
    '/etc/kube-flannel/hold',
    '/etc/kube-flannel/cni-conf.json',
    '/opt/cni/bin/a',
    '/etc/cni/net.d/a',
  ].forEach(write);
  const daemonSet = flannelObjects(clusterOf(plainEntry).wide, release(defaultVersion), ALL_FEATURES).at(-1);
  const { containers } = (daemonSet as unknown as DaemonSet).spec.template.spec;
  const script = containers
    .find(({ name }) => name === 'install-cni')!
    .command[2]!.replaceAll(/(?<=[ =])\//g, `${root}/`);
  const noted = `sleep() { : > ${root}/waits; command sleep "$@"; }; ${script}`;
  const child = spawn('sh', ['-ec', noted], { detached: true, stdio: 'ignore' });
  onTestFinished(() => {
    if (child.exitCode === null) process.kill(-child.pid!, 'SIGKILL');
    rmSync(root, { recursive: true, force: true });
  });
  return { child, write, has: (path: string): boolean => existsSync(root + path) };
}

it('makes the node Ready only when flanneld has a subnet', async () => {
  const { write, has } = startInstaller();
  await expect.poll(() => has('/waits'), { timeout: 20_000 }).toBe(true);
  expect(has(CONFIG)).toBe(false);
  write('/run/flannel/subnet.env');
  await expect.poll(() => has(CONFIG), { timeout: 20_000 }).toBe(true);
});

it('ends with its pod if flanneld never gets one', async () => {
  const { child, has } = startInstaller();
  await expect.poll(() => has('/waits'), { timeout: 20_000 }).toBe(true);
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
});
