// What the commands that only look say about a cluster in use. The last test repairs the faults of the one before it.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import type { ReportJson } from '../../../src/contract/report.ts';
import { nextMinor } from '../../../src/model/kubernetes-version.ts';
import { auditedFrom } from '../../lab-support/audit.ts';
import { expireKubelets } from '../../lab-support/expire-kubelets.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { type TestLab, type Machine, clearLab, raiseLab, writeClusterFile } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwlooks', subnet: '10.88.162.0/24', controlPlanes: 1, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const folder = scratchDirectory();
const file = join(folder, 'cluster.yaml');
const APPLY = ['apply', '--yes', '--source', 'go', '-f', file];
const BRIDGE = '/opt/cni/bin/bridge';
let controlPlane: Machine;
let worker: Machine;

beforeAll(async () => {
  await clearLab(LAB);
  [controlPlane, worker] = (await raiseLab(LAB)) as [Machine, Machine];
  await writeClusterFile(LAB.name, file);
  await mustKubewright([...APPLY, '--no-verify']);
});
afterAll(() => clearLab(LAB));

it('names a full log disk, a pod that cannot start, and a certificate that starts in ten hours', async () => {
  const logs = '/var/log/kubernetes/audit';
  await expireKubelets([worker], controlPlane, { from: '10 hours', until: '1 year' });
  await read(worker, 'systemctl start kubelet');
  await read(
    controlPlane,
    `mount -t tmpfs -o size=1m full ${logs} && head -c 1M /dev/zero > ${logs}/all && chmod a-x ${BRIDGE}`,
  );
  const audit = await auditedFrom(controlPlane, '--upgrade', nextMinor(defaultVersion));
  // From then on, verify waits less for its pods.
  await read(controlPlane, `${KUBECTL} wait --for=condition=Ready=Unknown --timeout=100s node/w-1`);
  const { stdout, stderr } = await kubewright(['verify', '-f', file, '-o', 'json']);
  await read(controlPlane, `umount ${logs}; chmod a+x ${BRIDGE}`);
  const { findings } = JSON.parse(stdout) as ReportJson;
  expect(
    findings.map(({ code, node }) => `${code} ${node}`),
    stdout,
  ).toEqual(expect.arrayContaining(['disk-full cp-1', 'pod-not-started cp-1', 'certificate-not-yet-valid w-1']));
  expect(stderr).toMatch(/found so far: warning on cp-1: a disk[^]*asking from inside/);
  expect(stderr).toMatch(/a probe pod has not started yet: .*bridge/);
  expect(audit.report.unknown).toEqual([]);
  expect(audit.codes).toContain('certificate-not-yet-valid');
});

it('renews that certificate with apply, whose checks then pass', async () => {
  const { stdout, stderr } = await mustKubewright(APPLY);
  expect(stdout + stderr).toContain('start the kubelet with a new certificate');
});
