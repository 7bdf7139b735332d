import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { audited, auditedFrom } from '../../lab-support/audit.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

/** Five machines, which are all control planes. */
const FIVE_LAB: TestLab = { name: 'kwfive', subnet: '10.88.225.0/24', controlPlanes: 5, workers: 0 };

/** The audit finds nothing in a healthy cluster with five control planes. */
describe('the audit of five control planes', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[];

  beforeAll(async () => {
    await clearLab(FIVE_LAB);
    machines = await raiseLab(FIVE_LAB);
    await writeClusterFile(FIVE_LAB.name, clusterFile);
    await mustKubewright(['apply', '-f', clusterFile, '--yes', '--no-verify', '--source', 'go', '-o', 'json']);
  });

  afterAll(async () => clearLab(FIVE_LAB));

  it('finds nothing, without and with a cluster file', async () => {
    for (const { exitCode, report } of [await auditedFrom(machines[4]!), await audited(['-f', clusterFile])])
      expect({ exitCode, ...report }).toMatchObject({ exitCode: 0, ok: true, findings: [], unknown: [] });
  });
});
