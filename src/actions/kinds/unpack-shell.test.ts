import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => (root = new FakeRoot()));
afterEach(() => root.remove());

const LISTED = ['REF TYPE DIGEST SIZE', 'pause:3 manifest sha256:aa 1', 'pause:3.1 manifest sha256:bb 1', 'coredns:1 manifest sha256:cc 1', 'flannel:1 manifest sha256:dd 1'];

function join({ kubeadm, unpack }: { readonly kubeadm: number; readonly unpack: number }) {
  root.standIn('kubeadm', `exit ${kubeadm}`);
  root.standIn('ctr', `case "$*" in *' list') sleep 0.1; echo '${LISTED.join('\n')}' ;; *) exit ${unpack} ;; esac`);
  const firstImages = ['pause:3', 'absent:1', 'flannel:1'];
  const { exitCode } = root.run([{ role: 'goal', action: { kind: 'kubeadm-join', node: 'w-1', role: 'worker', config: [{ text: 'head' }], firstImages } }], { head: '' });
  return { exitCode, unpacked: root.calls().flatMap((call) => /unpack (.*)/.exec(call)?.[1] ?? []) };
}

it.each([0, 3])('unpacks the images of the first pods before the join ends, and keeps the exit code %d of kubeadm', (kubeadm) =>
  expect(join({ kubeadm, unpack: 0 })).toEqual({ exitCode: kubeadm, unpacked: ['sha256:aa', 'sha256:dd'] }),
);

it('joins even if an image cannot be unpacked', () => expect(join({ kubeadm: 0, unpack: 1 }).exitCode).toBe(0));
