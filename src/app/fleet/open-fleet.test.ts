import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readClusterFile } from '../files/cluster-file.ts';
import { openFleet } from './open-fleet.ts';

const FILE = `apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  kubernetes: { version: 1.36.3 }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - { name: w-1, address: 10.0.0.21, role: worker, ssh: { host: w-1.example.com, port: 2200, user: admin } }
`;

it('reaches a machine that an edit takes out of the file with its own SSH settings', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kw-fleet-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'cluster.yaml');
  writeFileSync(path, FILE);
  const { signal } = new AbortController();
  const { cluster, unedited } = await readClusterFile(path, signal, { edits: [{ edit: 'remove', name: 'w-1' }] });
  // No connection opens before the first request.
  await using open = openFleet(cluster, { signal, unedited });
  const hosts = open.reach([
    { name: 'former w-1', address: '10.0.0.21' },
    { name: 'w-2', address: '10.0.0.22' },
  ]);
  expect([...hosts.values()].map(({ target }) => target)).toMatchObject([
    { name: 'former w-1', address: 'w-1.example.com', port: 2200, user: 'admin' },
    { name: 'w-2', address: '10.0.0.22', user: 'root' },
  ]);
});

it('keeps one connection to a former machine, however often a command looks at it', async () => {
  const { signal } = new AbortController();
  const { cluster } = await readClusterFile('-', signal, { text: FILE });
  await using open = openFleet(cluster, { signal });
  const [first, again, moved] = ['10.0.0.22', '10.0.0.22', '10.0.0.23'].flatMap((address) => [
    ...open.reach([{ name: 'w-2', address }]).values(),
  ]);
  expect(again).toBe(first);
  expect(moved?.target.address).toBe('10.0.0.23');
});

it("takes ssh's own user only on request, and only for nodes without one", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kw-fleet-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  onTestFinished(() => void vi.unstubAllEnvs());
  writeFileSync(join(directory, 'config'), 'Host 10.0.0.11\n User alice\nHost *\n User bob\n');
  writeFileSync(join(directory, 'ssh'), `#!/bin/sh\nPATH=\${PATH#*:}\nexec ssh -F ${directory}/config "$@"\n`, {
    mode: 0o755,
  });
  vi.stubEnv('PATH', `${directory}:${process.env['PATH']}`);
  const { signal } = new AbortController();
  const usersFor = async (text: string): Promise<readonly string[]> => {
    const { cluster } = await readClusterFile('-', signal, { text, isDialled: true });
    await using open = openFleet(cluster, { signal });
    const former = open.reach([{ name: 'w-2', address: '10.0.0.22' }]);
    return [...open.fleet.values(), ...former.values()].map(({ target }) => target.user);
  };
  expect(await usersFor(FILE)).toEqual(['root', 'admin', 'root']);
  expect(await usersFor(`${FILE}  ssh: { userFromConfig: true }\n`)).toEqual(['alice', 'admin', 'bob']);
});
