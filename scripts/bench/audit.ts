import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { auditedFrom } from '../../test/lab-support/audit.ts';
import { mustKubewright } from '../../test/lab-support/kubewright.ts';
import { clearLab, raiseLab, writeClusterFile, type TestLab } from '../../test/lab-support/test-lab.ts';
import { ROUNDS } from './lab-work.ts';

const LAB: TestLab = { name: 'kwaudit', subnet: '10.88.187.0/24', controlPlanes: 5, workers: 0 };

/** Preflight on five bare machines, and the audit of their cluster. */
export async function measureAudit(): Promise<object> {
  const directory = await mkdtemp(join(tmpdir(), 'kubewright-bench-'));
  const file = join(directory, 'cluster.yaml');
  try {
    await clearLab(LAB);
    const machines = await raiseLab(LAB);
    const [first] = machines;
    if (first === undefined) throw new Error(`the lab ${LAB.name} has no machines`);
    await writeClusterFile(LAB.name, file);
    const preflightSeconds = await secondsOf(() => mustKubewright(['apply', '--check', '--source', 'go', '-f', file]));
    await mustKubewright(['apply', '--yes', '--no-verify', '--source', 'go', '-f', file]);
    return { machines: machines.length, preflightSeconds, seconds: await secondsOf(() => auditedFrom(first)) };
  } finally {
    await clearLab(LAB);
    await rm(directory, { recursive: true, force: true });
  }
}

async function secondsOf(run: () => Promise<{ readonly seconds: number }>): Promise<readonly number[]> {
  const seconds: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) seconds.push((await run()).seconds);
  return seconds;
}
