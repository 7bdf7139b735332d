import { mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  root.moves('/etc/kubernetes/manifests');
  mkdirSync(root.at('etc/kubernetes/manifests'), { recursive: true });
  writeFileSync(root.at('etc/kubernetes/manifests/etcd.yaml'), '');
  root.standIn('systemctl');
});
afterEach(() => root.remove());

/** Joins with a kubeadm that ends when `program` was called. */
function join(program: string, exitCode: number) {
  root.standIn(
    'kubeadm',
    `timeout 20 sh -c 'until grep -q ^${program} ${root.at('calls')}; do sleep 0.02; done'; exit ${exitCode}`,
  );
  const ran = root.run(
    [
      {
        role: 'goal',
        action: { kind: 'kubeadm-join', node: 'cp-2', role: 'control-plane', config: [{ text: 'head' }] },
      },
    ],
    { head: '' },
  );
  return { exitCode: ran.exitCode, restarts: root.calls().filter((call) => call.startsWith('systemctl')) };
}

it('restarts the kubelet once, when the API server is ready', () => {
  root.standIn('kubectl');
  expect(join('systemctl', 0)).toEqual({ exitCode: 0, restarts: ['systemctl try-restart kubelet.service'] });
});

it('restarts nothing if the API server never starts, and keeps the exit code of kubeadm', () => {
  root.standIn('kubectl', 'exit 1');
  expect(join('kubectl', 3)).toEqual({ exitCode: 3, restarts: [] });
});
