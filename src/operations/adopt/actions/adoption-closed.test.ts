import { lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ADMIN_CONF, KUBERNETES_DIR } from '../../../facts/kubernetes-paths.ts';
import { ROOTS_KUBECONFIG } from '../../../facts/machine/machine-paths.ts';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';

const kubeconfig = (server: string, user = 'admin'): string =>
  `clusters:\n- cluster:\n    server: ${server}\nusers:\n- name: ${user}\n`;
const OWN = kubeconfig('https://api.demo.kubewright.internal:7443');

/** A node with these files after `adopt --finish`. */
function finished(files: Readonly<Record<string, string>>): FakeRoot {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves(
    KUBERNETES_DIR,
    '/root/.kube',
    '/etc/systemd/system',
    '/usr/local/bin',
    '/opt/cni',
    '/etc/cni',
    '/etc/ssl/etcd',
    '/run/docker.sock',
  );
  root.standIn('systemctl');
  for (const [path, text] of Object.entries({ 'state/adoption/record.json': '{}', ...files })) {
    mkdirSync(dirname(root.at(path)), { recursive: true });
    writeFileSync(root.at(path), text);
  }
  expect(
    root.run([{ role: 'means', action: { kind: 'adoption-closed', how: 'finished', hadEtcdUnit: false } }]),
  ).toMatchObject({ exitCode: 0 });
  return root;
}

it("deletes the files of Kubespray's joins", () => {
  const root = finished(
    Object.fromEntries(
      ['kubeadm-controlplane.yaml', 'kubeadm-client.conf', 'kubelet.conf'].map((name) => [
        `${KUBERNETES_DIR}/${name}`,
        'token',
      ]),
    ),
  );
  expect(readdirSync(root.at(KUBERNETES_DIR))).toEqual(['kubelet.conf']);
});

it("updates root's copy of admin.conf, and makes no link through which kubectl could change that file", () => {
  const root = finished({ [ADMIN_CONF]: OWN, [ROOTS_KUBECONFIG]: kubeconfig('https://10.0.0.11:6443') });
  expect([lstatSync(root.at(ROOTS_KUBECONFIG)).isSymbolicLink(), root.read(ROOTS_KUBECONFIG)]).toEqual([false, OWN]);
});

it('keeps another kubeconfig of root', () => {
  const theirs = kubeconfig('https://10.0.0.11:6443', 'ops');
  expect(finished({ [ADMIN_CONF]: OWN, [ROOTS_KUBECONFIG]: theirs }).read(ROOTS_KUBECONFIG)).toBe(theirs);
});
