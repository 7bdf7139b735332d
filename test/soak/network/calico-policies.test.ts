import { afterAll, expect, it } from 'vitest';
import { BundledCluster, calicoSpec } from '../../lab-support/bundled-cluster.ts';
import { ROOT, start } from '../../lab-support/kubewright.ts';
import { clearLab, raiseLab, type TestLab } from '../../lab-support/test-lab.ts';
import { canRun } from '../../lab-support/upstream-charts.ts';

const LAB: TestLab = { name: 'kwnetpol', subnet: '10.88.142.0/24', controlPlanes: 1, workers: 2 };
/** The first run builds upstream's test program. */
const timeout = 2 * 3_600_000;

afterAll(() => clearLab(LAB));

it.skipIf(!canRun("the test of Calico's policies", 'images'))(
  "Calico's preset passes upstream's NetworkPolicy cases",
  { timeout },
  async () => {
    const cluster = new BundledCluster(LAB);
    await clearLab(LAB);
    await raiseLab(LAB);
    await cluster.write(calicoSpec());
    await cluster.bundle();
    await cluster.must('apply', '--yes');
    const words = ['scripts/conformance.ts', '--suite=policies', `--cluster=${cluster.file}`, `--lab=${LAB.name}`];
    const { exitCode, stdout, stderr } = await start('node_modules/.bin/tsx', words, { cwd: ROOT }).ended;
    expect(exitCode, `${stdout.slice(-8000)}\n${stderr}`).toBe(0);
    expect(stdout).toMatch(/Ran [1-9]\d+ of \d+ Specs/);
  },
);
