import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isForNewClusters } from '../../../src/catalogue/catalogue.ts';
import { testAdoption } from './adoption-tests.ts';
import { backUpAndRestore } from './back-up-and-restore.ts';
import { KUBESPRAY_LAB } from './foreign-cluster.ts';
import { buildLikeKubespray } from './kubespray-cluster.ts';
import { mustKubewright } from '../kubewright.ts';
import { ask } from '../on-machine.ts';
import { kubectl } from '../operator-kubectl.ts';
import { olderArtifacts } from './older-artifacts.ts';

/**
 * Defines the tests that adopt three control planes in Kubespray's layout, and then change,
 * upgrade and restore the cluster.
 */
export function testKubesprayLayout(from: string, to: string): void {
  const lab = testAdoption(KUBESPRAY_LAB, (machines, directory) => buildLikeKubespray(machines, directory, from), [
    '/proxy',
    '/move-etcd',
    '/kube-apiserver',
    '/kubelet',
    '/replace-balancer',
  ]);
  const { file } = lab;
  const UNATTENDED = ['-f', file, '--yes', '--source', 'go'];
  const oldSecret = (): Promise<string> =>
    kubectl(lab.operator, 'get', 'secret', 'before', '-o', 'jsonpath={.data.word}');

  it('removes the first control plane, where no old unit starts again', async () => {
    const [first] = lab.machines;
    await mustKubewright(['node', 'remove', first!.name, '--allow', `remove=${first!.name}`, ...UNATTENDED]);
    expect(
      (
        await ask(
          first!,
          'systemctl is-active etcd kubelet containerd; ' +
            'ls -A /etc/kubernetes /var/lib/etcd /etc/ssl/etcd | grep -c -v -e : -e "^$"',
        )
      ).stdout,
    ).toBe('inactive\ninactive\ninactive\n0\n');
  });

  it('upgrades by one minor version, which replaces containerd', async () => {
    if (!isForNewClusters(to)) await olderArtifacts(to, lab.directory);
    writeFileSync(file, readFileSync(file, 'utf8').replace(`version: ${from}`, `version: ${to}`));
    await mustKubewright(['apply', ...UNATTENDED]);
    expect((await ask(lab.machines[1]!, 'readlink /usr/local/bin/containerd')).stdout).toContain('/kubewright/store/');
    expect(await oldSecret()).toBe(btoa('kept'));
  });

  it('backs up and restores, and a Secret from before the adoption stays readable', async () => {
    await backUpAndRestore(lab);
    expect(await oldSecret()).toBe(btoa('kept'));
  });
}
