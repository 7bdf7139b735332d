import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { LOSSES_IN_135, OBJECTS_OF_136 } from '../../lab-support/newer-objects.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwbacktwo', subnet: '10.88.233.0/24', controlPlanes: 1, workers: 1 };

/** Each test continues with the cluster of the test before. */
describe('a control plane and a worker', () => {
  const cluster = new UpgradedCluster(LAB, { versions: ['1.36.8', '1.36.3', '1.35.12'] });

  it('go back to a patch release, with the same etcd', async () => {
    const before = await cluster.etcds();
    await cluster.apply('1.36.3', 'downgrade');
    expect([await cluster.etcds(), await cluster.complaints('1.36.3')]).toEqual([before, []]);
  });

  it('report an object and a field that 1.35 lacks', async () => {
    cluster.set('controlPlane.apiServer.extraArgs.feature-gates', 'VolumeLimitScaling=true');
    await cluster.apply('1.36.3');
    writeFileSync(`${cluster.file}.json`, JSON.stringify(OBJECTS_OF_136));
    await kubectl(cluster.operator, 'create', '-f', `${cluster.file}.json`);
    cluster.set('kubernetes.version', '1.35.12');
    const { exitCode, stdout, stderr } = await cluster.run('apply', '--yes', '--source', 'go', '--allow', 'downgrade');
    expect([exitCode, `${stdout}${stderr}`.match(/(?<=the rollback loses ).*/g)]).toEqual([5, LOSSES_IN_135]);
  });

  it('go back to 1.35 while the newer kubelet of the worker does not start', async () => {
    const folder = '/run/systemd/system/kubelet.service.d';
    const unit = '[Service]\\nExecStartPre=/bin/sh -c "/usr/local/bin/kubelet --version | grep -q v1.35"\\n';
    await read(
      cluster.machine('w-1'),
      `mkdir -p ${folder}; printf '${unit}' > ${folder}/zz.conf; systemctl daemon-reload; systemctl restart kubelet || :`,
    );
    await expect
      .poll(() => kubectl(cluster.operator, 'get', 'node', 'w-1'), { timeout: 180_000, interval: 5000 })
      .toContain('NotReady');
    await cluster.apply('1.35.12', 'downgrade=objects');
    expect(await cluster.complaints('1.35.12')).toEqual([]);
  });
});
