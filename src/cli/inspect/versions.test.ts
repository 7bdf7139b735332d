import { describe, expect, it } from 'vitest';
import type { AvailableReleases } from '../../app/releases/available-releases.ts';
import { releaseListJson } from '../../contract/release-list.ts';
import type { StatusJson } from '../../contract/status.ts';
import { AppError } from '../../errors/app-error.ts';
import type { ErrorCode } from '../../errors/codes.ts';
import { runOnBench } from '../testing/cli-bench.ts';
import { plannedWorld } from '../testing/planned-cluster.ts';
import type { FakeVerb, FakeVerbs } from '../../app/testing/fake-verbs.ts';

const available: AvailableReleases = {
  versions: ['1.37.3'],
  isComplete: true,
  failures: ['source upstream did not answer: it is off'],
};

/** Lists one release, and the name of the cluster that was looked at. */
const verbsFor = (clusterFile: FakeVerb<'clusterFile'> | undefined, found = available): FakeVerbs => {
  const world = plannedWorld().verbs;
  return {
    ...world,
    ...(clusterFile && { clusterFile }),
    status: async () => ({ clusterStatus: async () => ({ cluster: 'demo', unknown: [] }) as unknown as StatusJson }),
    versions: async () => ({
      availableReleases: async () => found,
      listReleases: async ({ isComplete }, status) =>
        releaseListJson({
          complete: isComplete,
          cluster: status?.cluster ?? null,
          releases: [{ version: '1.37.3', newest: true, supported: true, cached: false, nodes: [] }],
          unknown: status?.unknown ?? [],
        }),
    }),
  };
};
const failing =
  (code: Exclude<ErrorCode, 'refused'>): FakeVerb<'clusterFile'> =>
  async () => ({ readClusterFile: () => Promise.reject(new AppError(code, 'cluster.yaml has 1 problem')) });

describe('versions', () => {
  it('looks at the nodes of the cluster file', async () => {
    const { exitCode, stdout, stderr } = await runOnBench(['versions', '-o', 'json'], { verbs: verbsFor(undefined) });
    expect({ exitCode, stderr, cluster: (JSON.parse(stdout) as { cluster: unknown }).cluster }).toEqual({
      exitCode: 0,
      stderr: '',
      cluster: 'demo',
    });
  });

  it('lists releases without a cluster file', async () => {
    const { exitCode, stdout, stderr } = await runOnBench(['versions'], {
      verbs: verbsFor(failing('cluster-file-missing')),
    });
    expect({ exitCode, stdout, stderr }).toEqual({
      exitCode: 0,
      stdout: 'KUBERNETES  STATE\n1.37.3      newest 1.37\n',
      stderr: '',
    });
  });

  it('lists releases although the cluster file has problems, which may be its version', async () => {
    const { exitCode, stdout, stderr } = await runOnBench(['versions'], {
      verbs: verbsFor(failing('cluster-file-invalid')),
    });
    expect({ exitCode, stderr }).toEqual({
      exitCode: 0,
      stderr: 'cluster.yaml has 1 problem. kubewright does not look at its nodes\n',
    });
    expect(stdout).toContain('1.37.3');
  });

  it('ends if the named file has problems', async () => {
    expect(
      (await runOnBench(['versions', '-f', 'cluster.yaml'], { verbs: verbsFor(failing('cluster-file-invalid')) }))
        .exitCode,
    ).toBe(3);
  });

  it('says why the list may be old', async () => {
    const { stdout, stderr } = await runOnBench(['versions'], {
      verbs: verbsFor(failing('cluster-file-missing'), { ...available, isComplete: false }),
    });
    expect(stderr).toBe('source upstream did not answer: it is off\n');
    expect(stdout).toContain('No source answered. There may be newer releases.');
  });
});
