import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { featuresOfVersion } from '../../../../model/features.ts';
import { foreignObjects } from '../../../../model/foreign.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../../../planners/testing/any-cluster.ts';
import { ENCRYPTION_CONFIG } from '../../../../shell/remote-paths.ts';
import type { LoadedCluster } from '../../../../app/files/cluster-file.ts';
import { fitToFile } from './fit-to-file.ts';
import type { OpenedBackup } from './open-backup.ts';
import { makeCompany, type Issued } from '../../../../../test/lab-support/company-ca.ts';

const loaded = (more: Partial<ClusterEntry> = {}) =>
  ({ path: 'cluster.yaml', cluster: clusterOf({ ...plainEntry, ...more }) }) as LoadedCluster;
const { network, endpoint, ...wide } = loaded().cluster.wide;
const name: string = wide.name;
const serviceRange: string = network.serviceCIDR;

function backupOf({
  cluster = name,
  kubernetes = '1.36.3',
  configured = 'v1.36.3',
  serviceCIDR = serviceRange,
  features = [] as string[],
  sources = [] as string[],
  ca = '',
} = {}): OpenedBackup {
  const configuration = [
    ...[
      `clusterName: ${name}`,
      `kubernetesVersion: ${configured}`,
      `controlPlaneEndpoint: ${endpoint.host}:${endpoint.port}`,
      'networking:',
    ],
    ...[`  podSubnet: ${network.podCIDR}`, `  serviceSubnet: ${serviceCIDR}`, `  dnsDomain: ${network.dnsDomain}`],
  ].join('\n');
  const applied = JSON.stringify({ networkPlugin: 'flannel', kubelet: {}, defaults: 2, features });
  const configMaps = foreignObjects({
    'kube-system/kubeadm-config': { ClusterConfiguration: configuration },
    'kube-system/kubewright': { 'applied.json': applied },
  });
  return {
    path: 'demo.tar.age',
    manifest: { cluster, kubernetes, files: sources.map((source) => ({ source })) },
    files: new Map([['pki/ca.crt', Buffer.from(ca)]]),
    objects: { uid: 'u', nodes: {}, configMaps, pods: [], volumes: [], workloads: new Set() },
  } as unknown as OpenedBackup;
}

describe('a backup', () => {
  it.each([false, true])('needs the file with the intermediate that signs. During a rotation: %s', (isRotating) => {
    const { folder, first, next } = makeCompany(mkdtempSync(join(tmpdir(), 'kw-company-')));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const backup = backupOf({
      ca: [first, ...(isRotating ? [next] : [])].map(({ certificate }) => readFileSync(certificate, 'utf8')).join(''),
    });
    const fileWith = ({ chain }: Issued, { cluster, ...rest } = loaded()): LoadedCluster => ({
      ...rest,
      cluster: { ...cluster, wide: { ...cluster.wide, companyCa: { chain: readFileSync(chain, 'utf8') } } },
    });
    expect(() => fitToFile(fileWith(first), backup)).not.toThrow();
    for (const other of [fileWith(next), loaded()])
      expect(() => fitToFile(other, backup)).toThrow(
        expect.objectContaining({ details: [expect.stringMatching(/^spec.controlPlane.ca: .*Example first$/)] }),
      );
  });

  it.each([
    [[], false],
    [[ENCRYPTION_CONFIG], true],
  ])(
    'of a cluster that has begun to adopt encryption, with the files %j, is restored with encryption: %s',
    (sources, isEncrypted) =>
      expect(
        fitToFile(loaded(), backupOf({ features: ['encrypted-secrets'], sources })).defaults.has('encrypted-secrets'),
      ).toBe(isEncrypted),
  );

  it('keeps the defaults of its cluster', () => {
    expect(fitToFile(loaded(), backupOf())).toEqual({ defaults: featuresOfVersion(2) });
  });

  it.each([
    ['another cluster', backupOf({ cluster: 'prod' }), 'is a backup of cluster prod'],
    [
      'another minor version',
      backupOf({ kubernetes: '1.35.9', configured: 'v1.35.9' }),
      'the backup has Kubernetes 1.35.9',
    ],
    ['an upgrade that had begun', backupOf({ configured: 'v1.37.2' }), 'the backup has Kubernetes 1.37.2'],
    ['other ranges', backupOf({ serviceCIDR: '10.97.0.0/16' }), 'does not fit the cluster in the backup'],
  ])('of %s is refused before any machine is asked', (_, backup, why) => {
    expect(() => fitToFile(loaded(), backup)).toThrow(
      expect.objectContaining({ code: 'refused', message: expect.stringContaining(why) as string }) as Error,
    );
  });
});
