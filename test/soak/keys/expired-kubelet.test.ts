import { expect, it } from 'vitest';
import type { CertificateListJson } from '../../../src/contract/certificate-list.ts';
import { EditedCluster } from '../../lab-support/edited-cluster.ts';
import { expireKubelets } from '../../lab-support/expire-kubelets.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { isControlPlane } from '../../lab-support/shared-cluster.ts';

const cluster = new EditedCluster();

it('certs renew renews every control plane, and brings a worker back whose certificate has expired', async () => {
  const { machines, file: clusterFile } = cluster;
  const worker = machines.find((machine) => !isControlPlane(machine))!;
  const certificates = async (): Promise<CertificateListJson['certificates']> =>
    (JSON.parse((await mustKubewright(['certs', '-f', clusterFile, '-o', 'json'])).stdout) as CertificateListJson)
      .certificates;
  await expireKubelets([worker], machines.find(isControlPlane)!);
  await read(worker, 'systemctl start kubelet');
  const before = await certificates();
  const { exitCode, stdout, stderr } = await kubewright(['certs', 'renew', '--yes', '--no-verify', '-f', clusterFile]);
  expect(exitCode, `${stdout.slice(-4000)}\n${stderr.slice(-2000)}`).toBe(0);
  const after = await certificates();
  const expiryOf = (list: typeof after, node: string, file: string): string | undefined =>
    list.find(({ node: on, path }) => on === node && path.endsWith(file))?.notAfter;
  for (const { name } of machines.filter(isControlPlane))
    expect(Date.parse(expiryOf(after, name, 'etcd/peer.crt')!)).toBeGreaterThan(
      Date.parse(expiryOf(before, name, 'etcd/peer.crt')!),
    );
  expect(after.filter(({ daysLeft }) => daysLeft < 0)).toEqual([]);
});
