import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ensureArtifacts } from '../../../src/artifacts/ensure-artifacts.ts';
import { release } from '../../../src/catalogue/catalogue.ts';
import { Daemons, type Daemon } from '../../lab-support/daemons.ts';

const { signal } = new AbortController();
const run = promisify(execFile);
const HEALTHY_WITHIN_MS = 120_000;

interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
  readonly data: string;
}

const folder = mkdtempSync('/dev/shm/kw-etcd-upgrade-');
const daemons = new Daemons();
const running = new Map<string, Daemon>();
const programs = { old: '', bridge: '', new: '', ctl: '' };

beforeAll(async () => {
  const [before, after] = await Promise.all([
    ensureArtifacts(release('1.36.3'), ['etcd', 'etcd-bridge'], { signal }),
    ensureArtifacts(release('1.37.2'), ['etcd', 'etcdctl'], { signal }),
  ]);
  Object.assign(programs, {
    old: before.get('etcd')!.path,
    bridge: before.get('etcd-bridge')!.path,
    new: after.get('etcd')!.path,
    ctl: after.get('etcdctl')!.path,
  });
});

afterAll(() => daemons.stopAll(() => rmSync(folder, { recursive: true, force: true })));

async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

function start(
  program: string,
  { name, client, peer, data }: Member,
  others: readonly Member[],
  state: 'new' | 'existing',
): void {
  const flags = {
    ...{
      name,
      'data-dir': data,
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
    },
    ...{
      'initial-cluster': others.map((each) => `${each.name}=${each.peer}`).join(','),
      'initial-cluster-state': state,
      'log-level': 'error',
    },
    // The machine may be busy.
    ...{ 'unsafe-no-fsync': true, 'heartbeat-interval': 1000, 'election-timeout': 10_000 },
  };
  const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  running.set(data, daemons.start(program, words));
}

const stop = ({ data }: Member): Promise<void> => running.get(data)!.stop('SIGTERM');

const ctl = async (member: Member, ...words: readonly string[]): Promise<string> =>
  (await run(programs.ctl, [`--endpoints=${member.client}`, '--dial-timeout=30s', '--command-timeout=60s', ...words]))
    .stdout;

/** Ids, names, addresses and roles, as this member lists them. */
const listOf = async (member: Member): Promise<readonly string[]> =>
  (await ctl(member, 'member', 'list')).trim().split('\n').sort();

async function healthy(members: readonly Member[]): Promise<void> {
  const areAll = async (): Promise<true | undefined> => {
    const answers = await Promise.all(
      members.map((member) =>
        ctl(member, 'endpoint', 'health').then(
          () => true,
          () => false,
        ),
      ),
    );
    return answers.every(Boolean) ? true : undefined;
  };
  await daemons.pollUntil(areAll, { what: 'all members to be healthy', deadlineMs: HEALTHY_WITHIN_MS });
}

/** etcd accepts a change only if all members have been connected for 5 seconds. */
async function change(observer: Member, ...words: readonly string[]): Promise<void> {
  const isDone = (): Promise<true | undefined> =>
    ctl(observer, 'member', ...words).then(
      () => true,
      () => undefined,
    );
  await daemons.pollUntil(isDone, { what: `etcd to ${words.join(' ')}`, deadlineMs: HEALTHY_WITHIN_MS, everyMs: 1000 });
}

/**
 * etcd keeps its members in two places, and other minor versions read the other one.
 * Members that had left came back with an upgrade (etcd-io/etcd 13196, 19557, 20793).
 */
it('no member that was replaced comes back when etcd gets its next minor version', async () => {
  const ports = await freePorts(12);
  const url = (index: number): string => `http://127.0.0.1:${ports[index]}`;
  const made = (generation: number): readonly Member[] =>
    [0, 1, 2].map((index) => ({
      name: `cp-${index + 1}`,
      client: url(6 * generation + index),
      peer: url(6 * generation + index + 3),
      data: join(folder, `${generation}-${index}`),
    }));
  const members = [...made(0)];
  for (const member of members) start(programs.old, member, members, 'new');
  await healthy(members);

  for (const [index, next] of made(1).entries()) {
    const old = members[index]!;
    const observer = members[(index + 1) % 3]!;
    const id = (await listOf(observer)).find((line) => line.includes(old.peer))!.split(',')[0]!;
    // A member that is removed while it runs exits by itself.
    await stop(old);
    await change(observer, 'remove', id);
    await change(observer, 'add', next.name, `--peer-urls=${next.peer}`);
    members[index] = next;
    start(programs.old, next, members, 'existing');
    await healthy(members);
  }

  const expected = await listOf(members[0]!);
  expect(expected).toHaveLength(3);
  for (const program of [programs.bridge, programs.new]) {
    for (const member of members) {
      await stop(member);
      start(program, member, members, 'existing');
      await healthy(members);
      for (const each of members)
        expect(await listOf(each), `${each.name} after ${member.name} got ${program}`).toEqual(expected);
    }
  }
  expect(await ctl(members[0]!, 'endpoint', 'status', '-w', 'json')).toContain(
    `"version":"${release('1.37.2').versions.etcd}"`,
  );
}, 600_000);
