import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { DRIFTED_EXIT } from '../../src/actions/kind.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { ETCD_DATA } from '../../src/facts/kubernetes-paths.ts';
import { EXISTING_CLUSTER } from '../../src/model/etcd.ts';
import { INIT_MARK } from '../../src/shell/remote-paths.ts';
import { Daemons } from '../lab-support/daemons.ts';
import { freePort } from './free-port.ts';

const PEER = 'https://127.0.0.1:2380';
const ALONE = { node: 'cp-1', peerURL: PEER, members: [`cp-1=${PEER}`] };
const CLIENT = 'unix://client:1';
/** The flags of the first control plane's manifest, with sockets in the place of ports. */
const OF_POD = [
  ...['--name=cp-1', `--data-dir=.${ETCD_DATA}`, `--initial-cluster=cp-1=${PEER}`, EXISTING_CLUSTER],
  ...[`--initial-advertise-peer-urls=${PEER}`, '--listen-peer-urls=unix://peer:1'],
  ...[`--listen-client-urls=${CLIENT}`, '--advertise-client-urls=https://127.0.0.1:2379'],
];

let etcd: string;
let etcdctl: string;
let etcdutl: string;
let root: FakeRoot;

beforeAll(async () => {
  const { signal } = new AbortController();
  const artifacts = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl', 'etcdutl'], { signal });
  [etcd, etcdctl] = [artifacts.get('etcd')!.path, artifacts.get('etcdctl')!.path];
  etcdutl = artifacts.get('etcdutl')!.path;
});
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

/** Runs the action. Its `ctr` mounts the image by a link, and only with this snapshotter. */
function found(snapshotter = 'overlayfs', on = root, member = ALONE) {
  on.moves(ETCD_DATA, '/run/kubewright');
  on.standIn('etcdctl', `exec '${etcdctl}' "$@"`);
  on.standIn('crictl', `echo '"mountpoint": "/var/lib/containerd/io.containerd.snapshotter.v1.${snapshotter}"'`);
  on.standIn(
    'ctr',
    `[ "\${CONTAINERD_SNAPSHOTTER:-overlayfs}" = ${snapshotter} ] || exit 1
bin=$6/usr/local/bin
case $4 in mount) mkdir -p "$bin"; ln -s '${etcd}' "$bin/etcd"; ln -s '${etcdutl}' "$bin/etcdutl" ;; unmount) rm -rf "$6" ;; esac`,
  );
  return on.run([{ role: 'means', action: { kind: 'etcd-founded', ...member, image: 'etcd' } }]);
}

const isMarked = (): boolean => existsSync(root.at('state', basename(INIT_MARK)));

it.each(['overlayfs', 'zfs'])('makes data with which the pod starts, after an interruption, on %s', async (name) => {
  mkdirSync(root.at(ETCD_DATA, 'restore/data/member'), { recursive: true });
  expect(found(name)).toMatchObject({ exitCode: 0, output: [] });
  expect([readdirSync(root.at(ETCD_DATA)), readdirSync(root.at('run/kubewright'))]).toEqual([['member'], []]);
  expect(isMarked()).toBe(true);
  const daemons = new Daemons();
  daemons.start(etcd, OF_POD, { cwd: root.path });
  const ask = (...words: readonly string[]): string =>
    execFileSync(etcdctl, [`--endpoints=${CLIENT}`, '--dial-timeout=60s', '--command-timeout=60s', ...words], {
      cwd: root.path,
      encoding: 'utf8',
    });
  try {
    expect(ask('put', 'a', 'b')).toBe('OK\n');
    expect(ask('member', 'list').replace(/^\w+/, '')).toBe(`, started, cp-1, ${PEER}, https://127.0.0.1:2379, false\n`);
  } finally {
    await daemons.stopAll();
  }
});

it('makes the data of three members apart: two serve together, and the third follows later', async () => {
  const peers = await Promise.all(
    [1, 2, 3].map(async (number) => ({ node: `cp-${number}`, peerURL: `http://127.0.0.1:${await freePort()}` })),
  );
  const members = peers.map(({ node, peerURL }) => `${node}=${peerURL}`);
  const roots = peers.map(() => new FakeRoot());
  onTestFinished(() => roots.forEach((each) => each.remove()));
  for (const [index, peer] of peers.entries())
    expect(found('overlayfs', roots[index], { ...peer, members })).toMatchObject({ exitCode: 0, output: [] });
  const daemons = new Daemons();
  // As in kubeadm's manifest, each member knows only itself.
  const start = (index: number): unknown => {
    const { node, peerURL } = peers[index]!;
    const own = [`--name=${node}`, `--initial-cluster=${members[index]}`, `--initial-advertise-peer-urls=${peerURL}`];
    const flags = [...OF_POD, ...own, '--feature-gates=InitialCorruptCheck=true'].map((flag) =>
      flag.startsWith('--listen-peer-urls') ? `--listen-peer-urls=${peerURL}` : flag,
    );
    return daemons.start(etcd, flags, { cwd: roots[index]!.path });
  };
  const ask = (index: number, ...words: readonly string[]): string =>
    execFileSync(etcdctl, [`--endpoints=${CLIENT}`, '--dial-timeout=60s', '--command-timeout=60s', ...words], {
      cwd: roots[index]!.path,
      encoding: 'utf8',
    });
  try {
    for (const index of [0, 1]) start(index);
    expect(ask(0, 'put', 'a', 'b')).toBe('OK\n');
    start(2);
    expect(ask(2, 'get', 'a', '--print-value-only')).toBe('b\n');
    expect(ask(2, 'member', 'list').match(/cp-\d/g)?.toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3']);
    for (const index of [0, 1, 2])
      expect(ask(index, 'endpoint', 'status', '-w', 'json')).toMatch(/"storageVersion":"3\./);
  } finally {
    await daemons.stopAll();
  }
});

it('the pod does not start without data, also not with what its failed start has left', () => {
  for (const attempt of ['first', 'second']) {
    const { stderr } = spawnSync(etcd, OF_POD, { cwd: root.path, encoding: 'utf8', timeout: 60_000 });
    expect(stderr, attempt).toContain('cannot fetch cluster info from peer urls');
    expect(readdirSync(root.at(ETCD_DATA, 'member'), { recursive: true })).toEqual(['snap', 'snap/db']);
  }
});

it.each(['member', 'member.old'])('founds nothing next to %s, and leaves no mark that allows a cleanup', (name) => {
  mkdirSync(root.at(ETCD_DATA, name), { recursive: true });
  expect([found().exitCode, readdirSync(root.at(ETCD_DATA)), isMarked()]).toEqual([DRIFTED_EXIT, [name], false]);
});
