import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';
import { SET_ASIDE } from './node-set-aside.ts';

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const KEPT = '/var/lib/kubewright/kept/before-restore-1';
const MEMBER = '/var/lib/etcd/member/snap/db';
const FILES = [
  '/etc/kubernetes/manifests/etcd.yaml',
  '/etc/kubernetes/pki/ca.key',
  '/etc/kubewright/api-server/encryption.json',
  MEMBER,
];

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.hidesProcesses();
  root.standIn('systemctl');
  for (const path of FILES) {
    mkdirSync(dirname(root.at(path)), { recursive: true });
    writeFileSync(root.at(path), `old ${path}`);
  }
});
afterEach(() => root.remove());

/** Runs the action on a machine whose directories are all below the fake root. */
function run(role: 'control-plane' | 'worker' = 'control-plane'): {
  readonly status: number | null;
  readonly stdout: string;
} {
  const moved = new RegExp(`(?<!${root.path})/(etc/kube|var/lib/etcd)`, 'g');
  const script = root
    .scriptOf([
      { role: 'means', action: { kind: 'node-set-aside', node: 'cp-1', role, directory: KEPT, unknownPods: [] } },
    ])
    .replaceAll(moved, `${root.path}/$1`);
  return spawnSync('sh', ['-c', `exec 2>&1\n${script}`], {
    encoding: 'utf8',
    env: { KW_IN: root.path, KW_NONCE: 'n', KW_RUN: 'r' },
    cwd: '/',
  });
}

const kept = (path: string): string => readFileSync(root.at('state/kept/before-restore-1', path), 'utf8');

it('keeps the data and the keys, and leaves nothing from which the old cluster could start', () => {
  expect(run()).toMatchObject({ status: 0 });
  expect(
    ['kubernetes/manifests/etcd.yaml', 'kubernetes/pki/ca.key', 'encryption.json', 'member/snap/db'].map(kept),
  ).toEqual(FILES.map((path) => `old ${path}`));
  expect([FILES[0]!, FILES[2]!, MEMBER].filter((path) => existsSync(root.at(path)))).toEqual([]);
  expect(root.read('state/restore-begun')).toBe(SET_ASIDE);
  expect(root.calls()).toEqual(['systemctl stop kubelet']);
});

it('a second run changes no copy', () => {
  run();
  mkdirSync(root.at('/etc/kubernetes/pki'), { recursive: true });
  writeFileSync(root.at('/etc/kubernetes/pki/ca.key'), 'new');
  expect(run()).toMatchObject({ status: 0 });
  expect(kept('kubernetes/pki/ca.key')).toBe('old /etc/kubernetes/pki/ca.key');
});

it('starts the kubelet again, and keeps the data in its place, if the copy fails', () => {
  root.standIn('cp', 'echo "cp: No space left on device"; exit 1');
  const { status, stdout } = run();
  expect([status, stdout]).toEqual([1, expect.stringContaining('No space left')]);
  expect(FILES.filter((path) => !existsSync(root.at(path)))).toEqual([]);
  expect(root.calls().filter((call) => call.startsWith('systemctl'))).toEqual([
    'systemctl stop kubelet',
    'systemctl start kubelet',
  ]);
  expect(existsSync(root.at('state/restore-begun'))).toBe(false);
});

it('a worker gets no mark, because it creates no cluster', () => {
  expect(run('worker')).toMatchObject({ status: 0 });
  expect(existsSync(root.at('state/restore-begun'))).toBe(false);
});
