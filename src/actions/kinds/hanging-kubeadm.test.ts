import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Action } from '../action.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  for (const name of ['sleep', 'kubectl', 'systemctl']) root.standIn(name);
  root.standIn('du', 'exit 1');
  root.standIn('kubeadm', 'exec /bin/sleep 2');
  // The real program, with 0.1 seconds in the place of 15 minutes.
  root.standIn(
    'timeout',
    'for word; do shift; [ "$word" != 900 ] || word=0.1; set -- "$@" "$word"; done; exec /usr/bin/timeout "$@"',
  );
});
afterEach(() => root.remove());

const config = [{ text: 'head' }];
const upgrade = { kind: 'addons-upgraded', config, dnsConfig: config } as const;

it.each<[string, Action]>([
  ['join', { kind: 'kubeadm-join', node: 'cp-2', role: 'control-plane', config }],
  ['upgrade node phase addon kube-proxy', { ...upgrade, images: {} }],
  ['init phase addon coredns', { ...upgrade, images: { 'kube-system/Deployment/coredns': 'new' } }],
])('ends a kubeadm %s that hangs', (words, action) => {
  const actions = [{ role: 'goal', action }] as const;
  const { exitCode, output } = root.run(actions, { head: '' });
  expect([exitCode, output.join('\n')]).toEqual([124, expect.stringMatching(/timeout: .*kubeadm/)]);
  expect(root.scriptOf(actions)).toContain(`$((900 * \${KW_FACTOR:-1})) kubeadm ${words}`);
});
