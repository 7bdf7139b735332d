import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { DRIFTED_EXIT } from '../kind.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
});
afterEach(() => root.remove());

const LIST =
  String.raw`printf 'REF TYPE DIGEST SIZE\npause:1 manifest sha256:aa 1 KiB\n` +
  String.raw`proxy:2 manifest sha256:bb 2 MiB\n'`;
const UNPACKED = ['ctr -n k8s.io snapshots unpack sha256:aa', 'ctr -n k8s.io snapshots unpack sha256:bb'];

/** Joins a worker. `unpack` is what ctr does with an image. */
function join({ unpack, kubeadm }: Record<'unpack' | 'kubeadm', string>) {
  root.standIn('ctr', `case "$*" in *' images ls '*) ${LIST} ;; *) ${unpack} ;; esac`);
  root.standIn('kubeadm', kubeadm);
  const action = {
    kind: 'kubeadm-join',
    node: 'w-1',
    role: 'worker',
    config: [{ text: 'head' }],
    firstImages: ['pause:1', 'proxy:2'],
  } as const;
  const { exitCode } = root.run([{ role: 'goal', action }], { head: '' });
  return { exitCode, calls: root.calls().filter((call) => call.startsWith('ctr')) };
}

const awaitCall = (words: string) =>
  `timeout 20 sh -c 'until grep -q "${words}" ${root.at('calls')}; do sleep 0.02; done'`;

it('unpacks the first images while kubeadm runs', () => {
  const ran = join({ unpack: awaitCall('^kubeadm'), kubeadm: awaitCall('unpack sha256:bb') });
  expect(ran).toEqual({ exitCode: 0, calls: ['ctr -n k8s.io images ls name=="pause:1" name=="proxy:2"', ...UNPACKED] });
});

it('waits for the images, and keeps the exit code of kubeadm', () => {
  const { exitCode, calls } = join({ unpack: 'sleep 0.3', kubeadm: 'exit 3' });
  expect({ exitCode, calls: calls.slice(1) }).toEqual({ exitCode: 3, calls: UNPACKED });
});

it('joins although an image cannot be unpacked', () => {
  const { exitCode, calls } = join({ unpack: 'exit 1', kubeadm: ':' });
  expect({ exitCode, calls: calls.slice(1) }).toEqual({ exitCode: 0, calls: UNPACKED.slice(0, 1) });
});

it.each([
  [3, []],
  [78, ['ctr -n k8s.io snapshots unpack sha256:cc', 'ctr -n k8s.io snapshots unpack sha256:bb']],
])('unpacks before the join only on a slow machine: an import of %i s', (seconds, unpacked) => {
  root.standIn('systemctl', 'exit 3');
  root.standIn('ctr');
  root.standIn('date', `if grep -q ' import ' ${root.at('calls')}; then echo ${1000 + seconds}; else echo 1000; fi`);
  const images = [
    { name: 'pause:1', digest: 'sha256:aa' },
    { name: 'proxy:2', digest: 'sha256:bb' },
  ];
  const action = {
    kind: 'images',
    archive: 'images-node',
    blob: { sha256: 'ab', artifact: 'images-node', sizeBytes: 1 },
    images,
    copies: [{ name: 'pause:1', digest: 'sha256:cc' }],
  } as const;
  expect(root.run([{ role: 'goal', action }]).exitCode).toBe(0);
  expect(root.calls().filter((call) => call.includes('snapshots'))).toEqual(unpacked);
});

it.each([
  [0, UNPACKED],
  [1, UNPACKED.slice(0, 1)],
])('unpacks the first images after their import, and succeeds if that ends with %i', (status, unpacked) => {
  root.standIn('systemctl', 'exit 3');
  root.standIn('ctr', `case "$*" in *' images ls '*) ${LIST} ;; *snapshots*) exit ${status} ;; esac`);
  const action = {
    kind: 'images',
    archive: 'images-node',
    blob: { sha256: 'ab', artifact: 'images-node', sizeBytes: 1 },
    images: [{ name: 'dns:3', digest: 'sha256:dd' }],
    firstImages: ['pause:1', 'proxy:2'],
  } as const;
  expect(root.run([{ role: 'goal', action }]).exitCode).toBe(0);
  expect(root.calls().filter((call) => /import|snapshots/.test(call))).toEqual([
    expect.stringContaining('--no-unpack'),
    ...unpacked,
  ]);
});

it('gives a worker the directory of manifests, whose absence its kubelet would log every second', () => {
  join({ unpack: ':', kubeadm: `test -d ${root.at('/etc/kubernetes/manifests')} && echo found > ${root.at('seen')}` });
  expect(root.read('seen')).toBe('found\n');
});

it.each([
  [0, 0],
  [1, DRIFTED_EXIT],
])('pins an image that the node had in the plan: if that ends with %i, the step ends with %i', (status, exitCode) => {
  root.standIn('systemctl');
  root.standIn('ctr', `case "$*" in *' label pause:1 '*) exit ${status} ;; esac`);
  const action = {
    kind: 'images',
    archive: 'images-node',
    blob: { sha256: 'ab', artifact: 'images-node', sizeBytes: 1 },
    images: [
      { name: 'pause:1', digest: 'sha256:aa' },
      { name: 'proxy:2', digest: 'sha256:bb' },
    ],
    present: ['pause:1'],
  } as const;
  expect(root.run([{ role: 'goal', action }]).exitCode).toBe(exitCode);
  expect(root.calls()).toContain('ctr -n k8s.io images label pause:1 io.cri-containerd.pinned=pinned');
});
