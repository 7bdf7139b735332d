import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { poseAsControlPlane } from '../../lab-support/false-control-plane.ts';
import { kubewright, mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { HOSTILE_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const CA = 'sha256sum < /etc/kubernetes/pki/ca.crt';

interface Report {
  readonly findings: readonly { readonly code: string; readonly node?: string; readonly evidence: readonly string[] }[];
}

interface Status {
  readonly via: string;
  readonly nodes: readonly { readonly name: string; readonly ready: boolean }[];
}

/**
 * A worker runs a false API server with its own CA and admin.conf. Every command works as before, and names the worker.
 */
describe('a worker that poses as a control plane', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];
  const machine = (name: string): Machine => machines.find((each) => each.name === name)!;
  const run = (...words: readonly string[]): Promise<Ended> => kubewright([...words, '-f', clusterFile]);
  const reportOf = ({ stdout }: Ended): Report => JSON.parse(stdout) as Report;

  beforeAll(async () => {
    await clearLab(HOSTILE_LAB);
    await raiseLab(HOSTILE_LAB);
    await writeClusterFile(HOSTILE_LAB.name, clusterFile);
    await mustKubewright(['apply', '--yes', '--no-verify', '--source', 'go', '-f', clusterFile]);
    machines = await raiseLab({ ...HOSTILE_LAB, workers: HOSTILE_LAB.workers + 1 });
    await poseAsControlPlane(machine('w-1'));
  });

  afterAll(() => clearLab(HOSTILE_LAB));

  it('changes no plan for others, and is named', async () => {
    const { exitCode, stdout, stderr } = await run('plan', '--source', 'go', '-o', 'json');
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toContain('kubewright ignores what w-1 reports');
    const { steps } = JSON.parse(stdout) as { readonly steps: readonly { readonly on: { readonly lane?: string } }[] };
    expect(steps.filter(({ on }) => on.lane !== 'w-1')).toEqual([]);
  });

  it('gives a new node nothing of its own', async () => {
    await writeClusterFile(HOSTILE_LAB.name, clusterFile);
    // The checks at the end of apply would find the false control plane, as the last test shows.
    const { exitCode, stdout, stderr } = await run('apply', '--yes', '--no-verify', '--source', 'go');
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr}`).toBe(0);
    expect(await read(machine('w-2'), CA)).toBe(await read(machine('cp-1'), CA));
  });

  it('does not speak in a status', async () => {
    const { via, nodes } = JSON.parse((await run('status', '-o', 'json')).stdout) as Status;
    expect({ via, nodes: nodes.map(({ name }) => name) }).toEqual({ via: 'cp-1', nodes: ['cp-1', 'w-1', 'w-2'] });
  });

  it('is found by verify and by the audit, which find nothing on others', async () => {
    const verified = reportOf(await run('verify', '-o', 'json'));
    expect(verified.findings).toContainEqual(expect.objectContaining({ code: 'control-plane-authority', node: 'w-1' }));
    const audited = reportOf(await run('audit', '-o', 'json'));
    // With a false CA, the worker reports that it reaches no API server.
    // That is a finding about the worker, because other nodes reach them.
    expect(
      [...verified.findings, ...audited.findings].filter(({ node }) => node !== undefined && node !== 'w-1'),
    ).toEqual([]);
  });
});
