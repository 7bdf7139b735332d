import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { reportSchema } from '../../../src/contract/report.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { HEALTHY_LAB, clearLab, raiseLab, writeClusterFile } from '../../lab-support/test-lab.ts';

/**
 * A control plane and a worker of Debian 12, where Docker was installed and purged on the worker,
 * and a worker of Debian 13.
 */
describe('machines that are fit for a cluster', () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');

  const told = async (): Promise<readonly string[]> => {
    const { exitCode, stdout, stderr } = await kubewright(['apply', '--check', '-f', clusterFile, '-o', 'json']);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    // Lab machines have the cgroups of their host, which may have an older kernel.
    return reportSchema
      .parse(JSON.parse(stdout))
      .findings.flatMap(({ code, node, title }) => (code === 'cgroup-unfit' ? [] : [`${node}: ${title} [${code}]`]));
  };

  beforeAll(async () => {
    await clearLab(HEALTHY_LAB);
    const machines = await raiseLab(HEALTHY_LAB);
    const used = machines.find(({ name }) => name === 'w-1')!;
    await installPackage(used, 'docker.io', directory);
    await read(used, 'DEBIAN_FRONTEND=noninteractive apt-get purge -qq -y "docker*" containerd runc > /dev/null');
    await writeClusterFile(HEALTHY_LAB.name, clusterFile);
  });

  afterAll(() => clearLab(HEALTHY_LAB));

  it('are told nothing about before the deployment', async () => {
    expect(await told()).toEqual([]);
  });

  it('become a cluster, and are told nothing about afterwards', async () => {
    // Ends with 0 only if verify finds nothing.
    await mustKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile]);
    expect(await told()).toEqual([]);
  });
});
