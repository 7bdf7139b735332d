import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { BackupJson } from '../../../src/contract/backup.ts';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { migration, variables, volumeClaim, workload } from '../../artifacts/changing-addon.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { chartFiles, configMap, crd, resource } from '../../lab-support/own-charts.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwaddons', subnet: '10.88.173.0/24', controlPlanes: 1, workers: 0 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const image = release(defaultVersion).images.pause;

const VOLUME = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'data' },
  spec: {
    storageClassName: 'disk',
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '5Gi' },
    hostPath: { path: '/var/tmp/data', type: 'DirectoryOrCreate' },
  },
};
const DISK = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'disk' },
  provisioner: 'kubernetes.io/no-provisioner',
  allowVolumeExpansion: true,
};
const RANDOM = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'login' },
  stringData: { key: '{{ randAlphaNum 16 }}' },
};

describe('charts and manifests with real pods', () => {
  const folder = scratchDirectory();
  const [file, identity] = [join(folder, 'cluster.yaml'), join(folder, 'backup.key')];
  const APPLY = ['apply', '--yes', '--no-verify', '--source', 'go'];
  let node: Machine;

  const run = async (...words: readonly string[]): Promise<string> =>
    (await mustKubewright([...words, '-f', file])).stdout;
  const kubectl = async (words: string): Promise<string> => (await read(node, `${KUBECTL} ${words}`)).trim();
  const get = (objects: string, fields: string): Promise<string> => kubectl(`get ${objects} -o 'jsonpath=${fields}'`);

  function write({ command = ['/pause', '-v'], size = '1Gi', variable = 'OLD' } = {}): void {
    const claims = {
      volumeClaimTemplates: [volumeClaim('data', size)],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
    };
    const web = workload({ image, ...variables(variable) }, { replicas: 2, minReadySeconds: 3 });
    const files = {
      ...chartFiles('shop', [web, RANDOM, resource('Cart'), crd('Cart'), volumeClaim('unused', '1Gi', 'none')]),
      'base/job.yaml': [migration({ backoffLimit: 0 }, { image, command }), configMap('settings', { mode: 'a' })],
      'base/store.yaml': [DISK, VOLUME, workload({ image }, claims, 'StatefulSet')],
    };
    for (const [path, content] of Object.entries<string | readonly object[]>(files)) {
      const text = typeof content === 'string' ? content : content.map((each) => JSON.stringify(each)).join('\n---\n');
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
  }

  beforeAll(async () => {
    await clearLab(LAB);
    node = (await raiseLab(LAB))[0]!;
    const addons = {
      metricsServer: { enabled: false },
      charts: { shop: { chart: './shop', namespace: 'shop', needs: ['base'] } },
      manifests: { base: { path: './base', namespace: 'base' } },
    };
    await writeClusterFile(LAB.name, file, {}, { controlPlane: { schedulable: true }, addons });
  });

  afterAll(() => clearLab(LAB));

  it('a failed Job stops the run and the chart that needs it', async () => {
    write({ command: ['/missing'] });
    const { exitCode, stdout, stderr } = await kubewright([...APPLY, '-f', file]);
    expect(stdout + stderr).toContain('Job base/migrate has failed: BackoffLimitExceeded');
    expect(stdout + stderr).toContain('check the files and values of the add-on base');
    expect(exitCode).not.toBe(0);
    expect(await kubectl('get namespace shop --ignore-not-found')).toBe('');
  });

  it('the next run completes the corrected Job, and does not wait for an unused claim', async () => {
    write();
    await run(...APPLY);
    expect(await get('-n base job/migrate', '{.status.succeeded}')).toBe('1');
    expect(await get('-n shop deployment/web', '{.status.availableReplicas}')).toBe('2');
  });

  it('a rollout ends before the run, and a StatefulSet keeps its pod while its claim grows', async () => {
    const uids = (): Promise<string> => get('-n base pod/web-0 pvc/data-web-0', '{.items[*].metadata.uid}');
    const before = await uids();
    write({ size: '2Gi', variable: 'NEW' });
    await run(...APPLY, '--allow', 'replace=base');
    const counts =
      '{.status.observedGeneration} {.status.replicas} {.status.updatedReplicas} {.status.availableReplicas}';
    expect(await get('-n shop deployment/web', counts)).toBe('2 2 2 2');
    expect([await uids(), await get('-n base pvc/data-web-0', '{.spec..storage}')]).toEqual([before, '2Gi']);
  });

  it('a restore brings them back, and the next plan is empty', async () => {
    const contents = (): Promise<readonly string[]> =>
      Promise.all([get('-n shop secret/login', '{.data}'), get('-n base configmap/settings', '{.data}')]);
    const [before, key] = [await contents(), await generateX25519Identity()];
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    const recipient = await identityToRecipient(key);
    const made = await run('backup', '--out', join(folder, 'backups'), '--recipient', recipient, '--output', 'json');
    await kubectl('-n shop delete secrets,deployments --all');
    await kubectl('-n base delete configmap settings');
    const allowed = ['restore', 'replace'].flatMap((code) => ['--allow', `${code}=${LAB.name}`]);
    await run('restore', (JSON.parse(made) as BackupJson).path, '--identity', identity, '--yes', ...allowed);
    expect(await contents()).toEqual(before);
    expect((JSON.parse(await run('plan', '-o', 'json')) as PlanJson).steps).toEqual([]);
    await kubectl('-n shop rollout status deployment/web --timeout=120s');
  });
});
