import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { DRIFTED_EXIT } from '../../src/actions/kind.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { ETCD_DATA } from '../../src/facts/kubernetes-paths.ts';
import { EXISTING_CLUSTER } from '../../src/model/etcd.ts';
import { INIT_MARK } from '../../src/shell/remote-paths.ts';
import { Daemons } from '../lab-support/daemons.ts';

const PEER = 'https://127.0.0.1:2380';
const CLIENT = 'unix://client:1';
/** The flags of the first control plane's manifest, with sockets in the place of ports. */
const OF_POD = [
  ...['--name=cp-1', `--data-dir=.${ETCD_DATA}`, `--initial-cluster=cp-1=${PEER}`, EXISTING_CLUSTER],
  ...[`--initial-advertise-peer-urls=${PEER}`, '--listen-peer-urls=unix://peer:1'],
  ...[`--listen-client-urls=${CLIENT}`, '--advertise-client-urls=https://127.0.0.1:2379'],
];

let etcd: string;
let etcdctl: string;
let root: FakeRoot;

beforeAll(async () => {
  const { signal } = new AbortController();
  const artifacts = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl'], { signal });
  [etcd, etcdctl] = [artifacts.get('etcd')!.path, artifacts.get('etcdctl')!.path];
});
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

/** Runs the action. Its `ctr` mounts the image by a link, and only with this snapshotter. */
function found(snapshotter = 'overlayfs') {
  root.moves(ETCD_DATA, '/run/kubewright');
  root.standIn('etcdctl', `exec '${etcdctl}' "$@"`);
  root.standIn('crictl', `echo '"mountpoint": "/var/lib/containerd/io.containerd.snapshotter.v1.${snapshotter}"'`);
  root.standIn(
    'ctr',
    `[ "\${CONTAINERD_SNAPSHOTTER:-overlayfs}" = ${snapshotter} ] || exit 1
case $4 in mount) mkdir -p "$6/usr/local/bin"; ln -s '${etcd}' "$6/usr/local/bin/etcd" ;; unmount) rm -rf "$6" ;; esac`,
  );
  return root.run([{ role: 'means', action: { kind: 'etcd-founded', node: 'cp-1', peerURL: PEER, image: 'etcd' } }]);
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
