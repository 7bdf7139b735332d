import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { BOOTSTRAP_KUBELET_CONF, KUBELET_CONF, MANIFESTS_DIR, manifestPath } from '../../facts/kubernetes-paths.ts';
import { CONTROLLER_KUBECONFIG } from '../../shell/kubectl.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

vi.setConfig({ testTimeout: 60_000 });

const serverLine = (last: number): string => `    server: https://10.0.0.${last}:6443\n`;
const OWN = serverLine(13);
const UNREACHED = 'echo failed calling webhook >&2; exit 1';

/** cp-3 joins. Of the API servers, only that at `.12` reaches the webhook, until the Node exists. */
function join({ isRegistered = false, marksAtOnce = true } = {}) {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves('/etc/kubernetes');
  mkdirSync(root.at(MANIFESTS_DIR), { recursive: true });
  for (const path of [manifestPath('etcd'), KUBELET_CONF, BOOTSTRAP_KUBELET_CONF, CONTROLLER_KUBECONFIG])
    writeFileSync(root.at(path), OWN);
  const [node, kubelet, started] = [root.at('node'), root.at(KUBELET_CONF), root.at('started')];
  if (isRegistered) writeFileSync(node, '');
  root.standIn('sleep', 'exec /bin/sleep 0.05');
  root.standIn('systemctl', `cat ${kubelet} >> ${started}; ! grep -q 10.0.0.12 ${kubelet} || : > ${node}`);
  root.standIn(
    'kubectl',
    `case "$*" in
  *'get node'*) [ -e ${node} ] ;;
  *endpointslice*) echo 10.0.0.13 10.0.0.11 10.0.0.12 ;;
  *10.0.0.12:6443*' create '*) ;;
  *' create '*) ${UNREACHED} ;;
  *' patch '*) [ "$(grep -c ' patch ' ${root.at('calls')})" -gt 2 ] || { ${UNREACHED}; } ;;
esac`,
  );
  const failedMark = `case "$*" in *skip-phases*) ;; *)
  echo 'error: error execution phase control-plane-join/mark-control-plane: failed calling webhook'; exit 1 ;; esac`;
  root.standIn('date', `echo $((100 * $(grep -c '^kubeadm join' ${root.at('calls')})))`);
  root.standIn(
    'kubeadm',
    `timeout 20 sh -c 'until [ -e ${node} ] && [ -e ${started} ]; do /bin/sleep 0.02; done' || exit 9
${marksAtOnce ? '' : failedMark}`,
  );
  const action = { kind: 'kubeadm-join', node: 'cp-3', role: 'control-plane', config: [{ text: 'head' }] } as const;
  const { exitCode, output } = root.run([{ role: 'goal', action }], { head: '' });
  expect(exitCode, output.join('\n')).toBe(0);
  expect(readFileSync(kubelet, 'utf8')).toBe(OWN);
  return { root, starts: readFileSync(started, 'utf8') };
}

it('lets a kubelet register through an API server that reaches the webhooks, and then takes it back', () => {
  const { root, starts } = join();
  expect(starts).toContain(serverLine(12));
  expect(starts).not.toContain(serverLine(11));
  expect(starts.endsWith(OWN)).toBe(true);
  expect(existsSync(root.at(BOOTSTRAP_KUBELET_CONF))).toBe(false);
  expect(root.calls().filter((call) => call.includes(' patch '))).toHaveLength(3);
});

it('leaves a kubelet that has registered with its own API server', () =>
  expect(join({ isRegistered: true }).starts).toBe(OWN));

it('marks the control plane again when its API server reaches the webhooks', () => {
  const calls = join({ marksAtOnce: false }).root.calls();
  const again = calls.findIndex((call) => call.endsWith('etcd-join,kubelet-wait-bootstrap'));
  expect(calls.slice(0, again).filter((call) => call.includes(' patch '))).toHaveLength(3);
});
