import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { FakeRoot, type CompiledRun } from '../../src/actions/testing/run-compiled.ts';
import { writePki } from '../../src/actions/testing/write-pki.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import type { EtcdMemberFact } from '../../src/facts/cluster-facts.ts';
import { parseSecretsSize, secretsSizeScript } from '../../src/facts/encryption/secrets-size.ts';
import { etcdMemberSections, parseEtcdMembers } from '../../src/facts/probes/etcd-members.ts';
import { etcdSnapshotFiles } from '../../src/planners/files/etcd-snapshots.ts';
import { STATE_DIR } from '../../src/shell/remote-paths.ts';
import { Daemons, type Daemon } from '../lab-support/daemons.ts';

const { signal } = new AbortController();
const QUOTA_BYTES = 3_000_000;
const VALUE_BYTES = 100_000;

interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
  /** Where the scripts of its control plane run. */
  readonly root: FakeRoot;
}

const folder = mkdtempSync('/dev/shm/kw-etcd-');
/** Exists while a member is down. Each question to all members then takes its whole limit. */
const LOST = join(folder, 'lost');
const daemons = new Daemons();
const running = new Map<string, Daemon>();
let members: readonly Member[];
let program: string;
let etcd: string;
let checker: string;

/** Three real members on this machine's loopback, with a quota that a few values fill. */
beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl', 'etcdutl'], { signal });
  program = made.get('etcdctl')!.path;
  etcd = made.get('etcd')!.path;
  checker = made.get('etcdutl')!.path;
  const ports = await freePorts(6);
  const url = (index: number): string => `http://127.0.0.1:${ports[index]}`;
  members = ['cp-1', 'cp-2', 'cp-3'].map((name, index) => ({
    name,
    client: url(index),
    peer: url(index + 3),
    root: rootOf(url(index)),
  }));
  for (const member of members) start(member, QUOTA_BYTES);
  await allHealthy();
});

afterAll(() =>
  daemons.stopAll(() => {
    for (const { root } of members) root.remove();
    rmSync(folder, { recursive: true, force: true });
  }),
);

function start({ name, client, peer }: Member, quotaBytes: number): void {
  const flags = {
    ...{
      name,
      'data-dir': join(folder, name),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'log-level': 'error',
    },
    ...{
      'initial-advertise-peer-urls': peer,
      'initial-cluster': members.map((each) => `${each.name}=${each.peer}`).join(','),
    },
    // The machine may be busy.
    ...{
      'quota-backend-bytes': quotaBytes,
      'unsafe-no-fsync': true,
      'heartbeat-interval': 1000,
      'election-timeout': 10_000,
    },
  };
  const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  running.set(name, daemons.start(etcd, words));
}

const allHealthy = (): Promise<true> =>
  daemons.pollUntil(
    async () => (seen().filter(({ isHealthy }) => isHealthy).length === members.length ? true : undefined),
    {
      what: 'etcd',
      deadlineMs: 120_000,
    },
  );

async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/** A machine whose etcdctl asks this member, without certificates. */
function rootOf(client: string): FakeRoot {
  const root = new FakeRoot();
  mkdirSync(root.at('var/lib/etcd'), { recursive: true });
  const own =
    'case $word in --endpoints=*|--cacert=*|--cert=*|--key=*|--dial-timeout=*|--command-timeout=4s) ;; ' +
    '*) set -- "$@" "$word" ;; esac';
  root.standIn(
    'etcdctl',
    `for word; do shift; ${own}; done\n` +
      `limit=60s; [ ! -e ${LOST} ] || case "$*" in *'endpoint '*) limit=3s ;; esac\n` +
      `exec '${program}' --endpoints=${client} --dial-timeout=$limit --command-timeout=$limit "$@"`,
  );
  return root;
}

function ctl(...words: readonly string[]): { readonly exitCode: number; readonly output: string } {
  const limit = `--command-timeout=${existsSync(LOST) && words.includes('endpoint') ? 3 : 30}s`;
  try {
    const output = execFileSync(program, [`--endpoints=${members[0]!.client}`, limit, ...words], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    return { exitCode: 0, output };
  } catch (error) {
    const { status, stdout, stderr } = error as {
      readonly status: number;
      readonly stdout: string;
      readonly stderr: string;
    };
    return { exitCode: status, output: `${stdout}${stderr}` };
  }
}

/** The members as kubewright sees them. */
function seen(): readonly EtcdMemberFact[] {
  const sections = etcdMemberSections((...words) => words.join(' ')).flatMap(({ name, shell }): [string, string][] => {
    const { exitCode, output } = ctl('-w', 'json', ...shell.split(' '));
    return [
      [name, output],
      [`${name}.exit`, String(exitCode)],
    ];
  });
  const fact = parseEtcdMembers(new Map(sections));
  return fact.state === 'known' ? fact.value : [];
}

/** Writes until etcd accepts no more. */
function fill(keyOf: (index: number) => string): void {
  const value = 'x'.repeat(VALUE_BYTES);
  for (let index = 0; index < 100; index += 1)
    if (ctl('put', keyOf(index), value).output.includes('database space exceeded')) return;
  throw new Error('etcd accepts everything');
}

function run(name: string, action: Action): CompiledRun {
  return members.find((member) => member.name === name)!.root.run([{ role: 'means', action }]);
}

const leader = (): string => seen().find(({ isLeader }) => isLeader)?.name ?? '';

it('lowers the storage version of all members and cancels that, each twice', async () => {
  const status = (): string =>
    execFileSync(program, [`--endpoints=${members[0]!.client}`, 'endpoint', 'status', '--cluster', '-w', 'json'], {
      encoding: 'utf8',
    });
  for (const name of ['cp-1', 'cp-2']) {
    expect(run(name, { kind: 'etcd-downgrade', to: '3.5' })).toMatchObject({ exitCode: 0 });
    expect(status().match(/"storageVersion":"3\.5/g)).toHaveLength(3);
  }
  expect(seen()[0]?.isDowngrading).toBe(true);
  for (const name of ['cp-1', 'cp-2']) expect(run(name, { kind: 'etcd-downgrade' })).toMatchObject({ exitCode: 0 });
  expect(seen()[0]?.isDowngrading).toBeUndefined();
  await expect.poll(status, { timeout: 60_000, interval: 1000 }).not.toContain('"storageVersion":"3.5');
});

it('a control plane takes a snapshot of its member that etcdutl accepts', () => {
  const [{ name, root }] = members as [Member];
  const [script] = etcdSnapshotFiles({ everyHours: 1, keep: 1 }, 'cp-1');
  ctl('put', 'word', 'x');
  writePki(root.at('pki'));
  for (let times = 0; times < 2; times += 1) {
    const input = script!.text
      .replaceAll(STATE_DIR, root.at('state'))
      .replaceAll('/etc/kubernetes/pki', root.at('pki'));
    expect(
      spawnSync('/bin/sh', ['-s', 'once', '1'], {
        env: { PATH: `${root.at('bin')}:${process.env['PATH']}` },
        input,
        encoding: 'utf8',
      }),
    ).toMatchObject({
      status: 0,
      stdout: '',
    });
  }
  const files = readdirSync(root.at('state/snapshots')).filter((file) => file.endsWith('.db'));
  expect(files).toHaveLength(1);
  const status = execFileSync(checker, ['snapshot', 'status', root.at('state/snapshots', files[0]!), '-w', 'json'], {
    encoding: 'utf8',
  });
  expect(JSON.parse(status), name).toMatchObject({ totalKey: 1 });
});

it('predicts how much the database grows when Secrets are written again', () => {
  const [{ root }] = members as [Member];
  const sizes = Array.from({ length: 130 }, (_, index) => [300, 2100, 9000][index % 3]!);
  const write = (key: string, some: readonly number[]): void => {
    const puts = some.map(
      (size, index) => `put /registry/secrets/a/${index} k8s:enc:secretbox:v1:${key}:${'x'.repeat(size)}`,
    );
    for (const half of [puts.slice(0, 100), puts.slice(100)])
      execFileSync(program, [`--endpoints=${members[0]!.client}`, 'txn'], { input: `\n${half.join('\n')}\n\n\n\n` });
    // It commits the writes.
    ctl('defrag');
  };
  const measure = (key: string): number | undefined => parseSecretsSize(root.look(secretsSizeScript(key)));
  const used = (): number => seen().find(({ name }) => name === 'cp-1')!.database!.usedBytes;
  expect(measure('key2')).toBe(0);
  write('key1', sizes);
  const [predicted, before] = [measure('key2')!, used()];
  expect([measure('key1'), measure('key10')]).toEqual([0, predicted]);
  write('key2', sizes);
  expect(predicted / (used() - before)).toBeGreaterThan(0.9);
  expect(predicted / (used() - before)).toBeLessThan(1.2);
  expect(measure('key2')).toBe(0);
  ctl('del', '--prefix', '/registry/secrets/');
  expect(parseSecretsSize(root.look(`etcdctl() { echo '{'; false; }\n${secretsSizeScript('key2')}`))).toBeUndefined();
});

it('a full etcd is seen as full and healthy, and accepts changes again afterwards', () => {
  fill(() => 'counter');
  const full = seen();
  expect(full.map(({ isHealthy }) => isHealthy)).toEqual([true, true, true]);
  expect(full.flatMap(({ alarms = [] }) => alarms)).toContain('NOSPACE');
  expect(full.map(({ database }) => database?.quotaBytes)).toEqual([QUOTA_BYTES, QUOTA_BYTES, QUOTA_BYTES]);
  const first = leader();
  expect(run(first, { kind: 'etcd-compacted' })).toMatchObject({ exitCode: 0, output: [] });
  // A second run after an interruption finds nothing to remove.
  expect(run(first, { kind: 'etcd-compacted' })).toMatchObject({ exitCode: 0 });
  for (const { name } of [...full].sort((a, b) => Number(a.isLeader) - Number(b.isLeader))) {
    expect(run(name, { kind: 'etcd-handed-over', node: name })).toMatchObject({ exitCode: 0 });
    const { exitCode, output } = run(name, { kind: 'etcd-defragmented', node: name });
    expect({ exitCode, output: output.join('\n') }).toEqual({
      exitCode: 0,
      output: expect.stringMatching(new RegExp(`the database of ${name} had \\d MiB and has 0 MiB`)) as string,
    });
    expect(leader()).not.toBe(name);
  }
  expect(run(first, { kind: 'etcd-alarm-absent' })).toMatchObject({ exitCode: 0, output: [] });
  expect(ctl('put', 'counter', 'x').exitCode).toBe(0);
  expect(seen().flatMap(({ alarms = [] }) => alarms)).toEqual([]);
});

it('a full etcd that has lost a member accepts changes again, but only after a defragmentation', async () => {
  const lost = members[2]!;
  fill(() => 'counter');
  run(lost.name, { kind: 'etcd-handed-over', node: lost.name });
  await running.get(lost.name)!.stop();
  writeFileSync(LOST, '');
  const left = seen().filter(({ isHealthy }) => isHealthy);
  expect(left.map(({ name }) => name).sort()).toEqual(['cp-1', 'cp-2']);
  expect(run('cp-1', { kind: 'etcd-compacted' })).toMatchObject({ exitCode: 0 });
  // The quota counts the file, so the first write brings the alarm back. The lost member may have had the largest file.
  const room = QUOTA_BYTES - Math.min(...left.map(({ database }) => database!.sizeBytes));
  const input = 'x'.repeat(Math.max(room, VALUE_BYTES));
  const put = () =>
    spawnSync(program, [`--endpoints=${members[0]!.client}`, '--command-timeout=30s', 'put', 'counter'], {
      input,
      encoding: 'utf8',
    });
  expect(ctl('alarm', 'disarm').exitCode).toBe(0);
  expect(put().stderr).toContain('database space exceeded');
  for (const { name } of left.toSorted((a, b) => Number(a.isLeader) - Number(b.isLeader))) {
    expect(run(name, { kind: 'etcd-handed-over', node: name })).toMatchObject({ exitCode: 0 });
    expect(run(name, { kind: 'etcd-defragmented', node: name })).toMatchObject({ exitCode: 0 });
  }
  expect(run('cp-1', { kind: 'etcd-alarm-absent' })).toMatchObject({ exitCode: 0 });
  expect(put().status).toBe(0);
  expect(seen().flatMap(({ alarms = [] }) => alarms)).toEqual([]);

  // The member returns with its large file.
  start(lost, QUOTA_BYTES);
  rmSync(LOST);
  await allHealthy();
  run(lost.name, { kind: 'etcd-compacted' });
  expect(run(lost.name, { kind: 'etcd-defragmented', node: lost.name })).toMatchObject({ exitCode: 0 });
  expect(run('cp-1', { kind: 'etcd-alarm-absent' })).toMatchObject({ exitCode: 0 });
});

it('an etcd that is full of objects keeps its alarm', async () => {
  const [first, second] = members as [Member, Member];
  fill((index) => `object-${index}`);
  await running.get(first.name)!.stop();
  // A member whose objects alone are above its quota.
  start(first, QUOTA_BYTES / 3);
  await allHealthy();
  const { exitCode, output } = run(second.name, { kind: 'etcd-alarm-absent' });
  expect({ exitCode, output }).toEqual({
    exitCode: 1,
    output: [expect.stringMatching(/^the database of etcd still has \d of \d MiB after the defragmentation$/)],
  });
  expect(seen().flatMap(({ alarms = [] }) => alarms)).toContain('NOSPACE');
});
