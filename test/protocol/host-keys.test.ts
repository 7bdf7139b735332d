import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { readLock, writeLock } from '../../src/app/artifacts/artifact-lock.ts';
import { lockArtifacts } from '../../src/app/artifacts/lock-artifacts.ts';
import { withAddonPins } from '../../src/app/artifacts/lock-differences.ts';
import { PREVIEW } from '../../src/app/consents/consents.ts';
import { deployOperation, type DeployVerbs, type PlanWith } from '../../src/app/deploy/deploy-operation.ts';
import type { PlannedCluster } from '../../src/app/deploy/plan-context.ts';
import { readClusterFile, type LoadedCluster } from '../../src/app/files/cluster-file.ts';
import { acceptingOf } from '../../src/app/fleet/accepting.ts';
import { openFleet } from '../../src/app/fleet/open-fleet.ts';
import type { PlannedReset } from '../../src/app/reset/plan-cluster-reset.ts';
import { runOnBench } from '../../src/cli/testing/cli-bench.ts';
import { plannedWorld } from '../../src/cli/testing/planned-cluster.ts';
import { artifactLockJson } from '../../src/contract/artifact-lock.ts';
import { AppError } from '../../src/errors/app-error.ts';
import { readCluster } from '../../src/library/clusters.ts';
import { apply as applyByLibrary } from '../../src/library/deploy.ts';
import { verbs, type Verbs } from '../../src/app/verbs.ts';
import { known } from '../../src/plan/fact.ts';
import { programOf } from '../lab-support/program-of.ts';
import { makeKey, startHostBench, type HostBench } from './host-bench.ts';

const LOCK = artifactLockJson({ kubernetes: '1.36.3', architecture: 'amd64', source: 'go', artifacts: [] });
const ACCEPT = { acceptHostKeys: true };
let signal: AbortSignal;
let bench: HostBench;
let key: string;
let otherKey: string;
let jump: string;
const file = (name: string): string => join(bench.root, name);
const pins = async () => (await readLock(file('cluster.yaml')))?.lock?.hostKeys;

beforeAll(async () => {
  bench = await startHostBench();
  key = readFileSync(file('host-key.pub'), 'utf8').trim();
  otherKey = makeKey(file('other')).trim();
  jump = `127.0.0.1:${bench.server.port}`;
  writeFileSync(file('bin/ssh'), `#!/bin/sh\nexec ${programOf('ssh')} -F ${file('config')} "$@"\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${file('bin')}:${process.env['PATH']}`);
});
beforeEach(async () => {
  ({ signal } = new AbortController());
  writeFileSync(file('config'), `UserKnownHostsFile ${file('own-known')}\nHashKnownHosts yes\n`);
  writeFileSync(file('own-known'), '');
  copyFileSync(new URL('../../examples/opentofu/cluster.yaml', import.meta.url), file('cluster.yaml'));
  writeFileSync(file('cluster.yaml'), '  ssh: { identityFile: id }\n', { flag: 'a' });
  await writeLock(file('cluster.lock'), LOCK);
  list({});
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await bench.close();
});

/** One node for each of these SSH settings. The server is every machine, and the jump host too. */
function list(...settings: readonly object[]): void {
  const nodes = settings.map((ssh, index) => ({
    name: `n-${index}`,
    address: `192.0.2.${index + 1}`,
    role: index === 0 ? 'control-plane' : 'worker',
    ssh: { host: '127.0.0.1', port: bench.server.port, ...ssh },
  }));
  writeFileSync(file('nodes.json'), JSON.stringify(nodes));
}

/** A deployment whose planner only logs in to every machine. Returns its progress. */
async function apply(flags: Parameters<typeof acceptingOf>[0] = {}, members: readonly string[] = []): Promise<string> {
  const loaded = await readClusterFile(file('cluster.yaml'), signal, { isDialled: true });
  await using open = openFleet(loaded.cluster, { signal, accepting: acceptingOf(flags) });
  const { fleet } = open;
  const planWith = async (): Promise<PlannedCluster> => {
    for (const host of fleet.values()) await host.read(':', { signal, timeoutMs: 10_000 });
    const cluster = known({ nodes: Object.fromEntries(members.map((name) => [name, { name }])) });
    return { loaded, snapshot: { cluster }, refused: [], json: {} } as unknown as PlannedCluster;
  };
  const lines: string[] = [];
  const request = { fleet, signal, planWith, purpose: PREVIEW, onProgress: (line: string) => lines.push(line) };
  const operation = deployOperation(loaded, request, { lock: () => Promise.resolve({ writeLock }) } as DeployVerbs);
  const planned = await operation.plan();
  await operation.beforeRun?.(planned);
  await operation.afterRun?.(planned);
  return lines.join('\n');
}

test('the flag shows and pins the keys of a machine and its jump host, and later runs need no flag', async () => {
  list({ jump });
  await expect(apply()).rejects.toThrow('unknown host key');
  const [, fingerprint] = execFileSync('ssh-keygen', ['-lf', file('host-key.pub')], { encoding: 'utf8' }).split(' ');
  expect(await apply(ACCEPT)).toContain(`new host key of n-0: ssh-ed25519 ${fingerprint}\n`);
  expect(await pins()).toMatchObject({ nodes: [{ name: 'n-0', key }], jumps: { [jump]: key } });
  expect([await apply(), await apply(ACCEPT, ['n-0'])]).toEqual(['', '']);
  expect(readFileSync(file('own-known'), 'utf8')).toBe('');
});

test.each(['hostKey', 'reinstalled'])('a pinned key holds against the flag, and changes by %s', async (way) => {
  const nodes = [{ name: 'n-0', address: '192.0.2.1', key: otherKey }];
  await writeLock(file('cluster.lock'), { ...LOCK, hostKeys: { nodes, jumps: {} } });
  writeFileSync(file('config'), `StrictHostKeyChecking no\nUserKnownHostsFile ${bench.target.knownHostsFile}\n`);
  await expect(apply(ACCEPT)).rejects.toThrow('another host key than the pinned one');
  if (way === 'hostKey') list({ hostKey: `${key} root@n-0\n` });
  await apply(way === 'hostKey' ? {} : { ...ACCEPT, allow: [{ code: 'reinstalled', node: 'n-0' }] }, ['n-0']);
  expect((await pins())?.nodes).toMatchObject([{ key }]);
});

test('the pinned key of a jump host holds too', async () => {
  list({ jump });
  await writeLock(file('cluster.lock'), { ...LOCK, hostKeys: { nodes: [], jumps: { [jump]: otherKey } } });
  await expect(apply(ACCEPT)).rejects.toThrow(`the jump host ${jump} has another host key than the pinned one`);
});

test('a session that starts just before the login ends gets the route with its keys', async () => {
  list({ jump });
  const ssh = readFileSync(file('bin/ssh'), 'utf8');
  onTestFinished(() => writeFileSync(file('bin/ssh'), ssh));
  // The socket exists, but the login has not ended. Without the route, ssh rejects a host that is its own jump host.
  const linger = `[ "$1" != -M ] || { touch ${file('logged-in')}; sleep 2; }`;
  writeFileSync(file('bin/ssh'), `${ssh.replace('exec ', '')}code=$?\n${linger}\nexit $code\n`);
  const { cluster } = await readClusterFile(file('cluster.yaml'), signal, { isDialled: true });
  await using open = openFleet(cluster, { signal, accepting: acceptingOf(ACCEPT) });
  const [host] = open.fleet.values();
  const read = () => host!.read('echo here', { signal, timeoutMs: 10_000 });
  const late = vi.waitUntil(() => existsSync(file('logged-in')), 30_000).then(read);
  expect(await Promise.all([read(), late])).toEqual(['here\n', 'here\n']);
});

test('the flag accepts no key of a node, none against known_hosts, and none without a lock', async () => {
  await expect(apply(ACCEPT, ['n-0'])).rejects.toThrow('not nodes yet');
  expect(await pins()).toBeUndefined();
  rmSync(file('cluster.lock'));
  await expect(apply(ACCEPT)).rejects.toThrow('cannot be pinned');
  writeFileSync(file('own-known'), `[127.0.0.1]:${bench.server.port} ${otherKey}\n`);
  await expect(apply(ACCEPT)).rejects.toThrow('another host key than the known one');
});

test('the lock leads to a machine that has left the list, until its node is removed', async () => {
  list({ hostKey: key }, { hostKey: key });
  await apply();
  list({ hostKey: key });
  const { cluster } = await readClusterFile(file('cluster.yaml'), signal, { isDialled: true });
  await using open = openFleet(cluster, { signal });
  const [former] = open.reach([{ name: 'n-1', address: '192.0.2.2' }]).values();
  expect(former?.target).toMatchObject({ address: '127.0.0.1', port: bench.server.port, hostKey: key });
  await apply();
  expect((await pins())?.nodes).toMatchObject([{ name: 'n-0' }]);
});

test('neither an upgrade nor a merge conflict drops the keys', async () => {
  const hostKeys = { nodes: [], jumps: { gate: key } };
  expect(withAddonPins({ ...LOCK, hostKeys }, { ...LOCK, kubernetes: '1.37.0' }, [])).toMatchObject({ hostKeys });
  writeFileSync(file('cluster.lock'), `=======\n${JSON.stringify({ ...LOCK, hostKeys })}`);
  await expect(apply()).rejects.toThrow('its host keys cannot be checked');
  await expect(pins()).rejects.toThrow('its host keys cannot be checked');
  const source = { source: 'bundle', directory: file('no-bundle') } as const;
  const update = lockArtifacts(
    { file: file('cluster.yaml'), source, isUpdate: true },
    { signal, onProgress: () => undefined },
  );
  await expect(update).rejects.toThrow('its host keys cannot be checked');
});

test('apply --check shows a new key, and pins nothing', async () => {
  // The login is real. The facts are not asked, because the machine is this host.
  const openLogins: typeof openFleet = (cluster, access) => {
    const open = openFleet(cluster, access);
    const hosts = [...open.fleet].map(([name, host]) => {
      const read: typeof host.read = (_script, options) => host.read(':', options);
      return [name, { ...host, read }] as const;
    });
    return { ...open, fleet: new Map(hosts) };
  };
  const argv = ['apply', '--check', '--accept-host-keys', '-f', file('cluster.yaml')];
  const { stderr } = await runOnBench(argv, {
    verbs: { ...verbs, openFleet: async () => ({ openFleet: openLogins }) },
  });
  expect(stderr).toContain('new host key of n-0');
  expect(await pins()).toBeUndefined();
});

test('the library accepts keys only if it is asked to', async () => {
  const planCluster: PlanWith = async (_loaded, { fleet }) => {
    for (const host of fleet.values()) await host.read(':', { signal, timeoutMs: 10_000 });
    throw new AppError('refused', 'logged in', { hint: 'fix it' });
  };
  const own = { ...verbs, plan: async () => ({ planCluster }) } as Verbs;
  const cluster = await readCluster(own, file('cluster.yaml'));
  await expect(applyByLibrary(own, cluster)).rejects.toThrow('unknown host key');
  await expect(applyByLibrary(own, cluster, { acceptHostKeys: true })).rejects.toThrow('logged in');
});

test('a reset takes the keys of the machines that it has cleared out of the lock', async () => {
  list({ jump }, { jump });
  await apply(ACCEPT);
  const reset = async (...cleared: readonly string[]): Promise<unknown> => {
    const world = plannedWorld().verbs;
    const planClusterReset = async (loaded: LoadedCluster): Promise<PlannedReset> => {
      const planned = await (await world.plan!()).planCluster!(loaded, { onProgress: () => undefined } as never);
      return { ...planned, stays: {}, cleared };
    };
    const own = {
      ...world,
      clusterFile: verbs.clusterFile,
      lock: verbs.lock,
      reset: async () => ({ planClusterReset }),
    };
    const argv = ['reset', '--yes', '--allow', 'reset=rented', '-f', file('cluster.yaml')];
    expect(await runOnBench(argv, { verbs: own })).toMatchObject({ exitCode: 0 });
    return pins();
  };
  expect(await reset('n-1')).toMatchObject({ nodes: [{ name: 'n-0' }], jumps: { [jump]: key } });
  expect(await reset('n-0')).toBeUndefined();
});
