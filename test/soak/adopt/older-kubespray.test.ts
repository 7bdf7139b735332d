import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { testAdoption } from '../../lab-support/adoption/adoption-tests.ts';
import { backUpAndRestore } from '../../lab-support/adoption/back-up-and-restore.ts';
import { KUBESPRAY_LAB } from '../../lab-support/adoption/foreign-cluster.ts';
import { buildLikeKubespray } from '../../lab-support/adoption/kubespray-cluster.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { ask } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { olderArtifacts } from '../../lab-support/adoption/older-artifacts.ts';

const [FROM, TO] = ['1.33.4', '1.34.3'];

// Most clusters of Kubespray are like this one, with etcd 3.5 as a unit.
describe(`three control planes of Kubernetes ${FROM} in Kubespray's layout`, () => {
  const lab = testAdoption(KUBESPRAY_LAB, (machines, directory) => buildLikeKubespray(machines, directory, FROM), [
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
    await olderArtifacts(TO, lab.directory);
    writeFileSync(file, readFileSync(file, 'utf8').replace(`version: ${FROM}`, `version: ${TO}`));
    await mustKubewright(['apply', ...UNATTENDED]);
    expect((await ask(lab.machines[1]!, 'readlink /usr/local/bin/containerd')).stdout).toContain('/kubewright/store/');
    expect(await oldSecret()).toBe(btoa('kept'));
  });

  it('backs up and restores, and a Secret from before the adoption stays readable', async () => {
    await backUpAndRestore(lab);
    expect(await oldSecret()).toBe(btoa('kept'));
  });
});
