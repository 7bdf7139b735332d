import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { complaintOf } from '../../lab-support/kubewright.ts';
import { LOSSES_IN_135, OBJECTS_OF_136 } from '../../lab-support/newer-objects.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import { UpgradedCluster } from '../../lab-support/upgraded-cluster.ts';

const LAB = { name: 'kwbacktwo', subnet: '10.88.233.0/24', controlPlanes: 1, workers: 1 };
const APPLY = ['apply', '--yes', '--source', 'go'];

function set({ file }: UpgradedCluster, key: string, value: string): void {
  const document = parseDocument(readFileSync(file, 'utf8'));
  document.setIn(['spec', ...key.split('.')], value);
  writeFileSync(file, String(document));
}

async function apply(cluster: UpgradedCluster, version: string, ...allowed: readonly string[]): Promise<void> {
  set(cluster, 'kubernetes.version', version);
  const ended = await cluster.run(...APPLY, ...allowed.flatMap((word) => ['--allow', word]));
  expect(ended.exitCode, complaintOf('apply', ended)).toBe(0);
}

/** Each test continues with the cluster of the test before. */
describe('a control plane and a worker', () => {
  const cluster = new UpgradedCluster(LAB, { versions: ['1.36.8', '1.36.3', '1.35.12'] });

  it('go back to a patch release, with the same etcd', async () => {
    const before = await cluster.etcds();
    await apply(cluster, '1.36.3', 'downgrade');
    expect([await cluster.etcds(), await cluster.complaints('1.36.3')]).toEqual([before, []]);
  });

  it('report an object and a field that 1.35 lacks', async () => {
    set(cluster, 'controlPlane.apiServer.extraArgs.feature-gates', 'VolumeLimitScaling=true');
    await apply(cluster, '1.36.3');
    writeFileSync(`${cluster.file}.json`, JSON.stringify(OBJECTS_OF_136));
    await kubectl(cluster.operator, 'create', '-f', `${cluster.file}.json`);
    set(cluster, 'kubernetes.version', '1.35.12');
    const { exitCode, stdout, stderr } = await cluster.run(...APPLY, '--allow', 'downgrade');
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
    await apply(cluster, '1.35.12', 'downgrade=objects');
    expect(await cluster.complaints('1.35.12')).toEqual([]);
  });
});

describe('a default cluster of one node', () => {
  const lab = { name: 'kwbackone', subnet: '10.88.234.0/24', controlPlanes: 1, workers: 0 };
  const cluster = new UpgradedCluster(lab, { versions: ['1.36.3', '1.37.3'] });

  it('goes to 1.37 and back', async () => {
    await apply(cluster, '1.37.3');
    expect(await cluster.etcds()).toEqual(['3.7.0']);
    await apply(cluster, '1.36.3', 'downgrade');
    expect([await cluster.etcds(), await cluster.complaints('1.36.3')]).toEqual([['3.6.16'], []]);
  });
});
