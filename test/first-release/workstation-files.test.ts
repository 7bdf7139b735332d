import { cp, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { readLock } from '../../src/app/artifacts/artifact-lock.ts';
import { lockDifferences } from '../../src/app/artifacts/lock-differences.ts';
import { neededArtifacts } from '../../src/app/artifacts/needed-artifacts.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { journalDirectory, leftByLastRun } from '../../src/app/journal/run-journal.ts';
import { lastRunOf } from '../../src/app/inspect/status.ts';
import { hostArchitecture } from '../../src/artifacts/architecture.ts';
import { artifactVersion, clusterArtifacts } from '../../src/artifacts/artifact.ts';
import { readIndex } from '../../src/artifacts/bundle-index.ts';
import { listArtifacts } from '../../src/artifacts/inspect-artifacts.ts';
import { releaseFrom } from '../../src/artifacts/maker.ts';
import { checkIndex } from '../../src/artifacts/read-bundle.ts';
import { findRelease } from '../../src/catalogue/catalogue.ts';
import { readLabStates, rootfsOf } from '../../src/lab/lab-state.ts';
import { readSaved } from '../../src/lab/saved-lab.ts';
import { plainParts } from '../../src/parts/testing/plain-parts.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const recorded = (name: string): string => join(import.meta.dirname, 'recorded', name);
const release = findRelease('1.36.3')!;

describe('files that kubewright 0.1.0 wrote on a workstation', () => {
  const scratch = scratchDirectory();
  afterEach(() => vi.unstubAllEnvs());

  it('the cluster file keeps its meaning', async () => {
    const { cluster, warnings } = await readClusterFile(recorded('cluster.yaml'));
    expect(warnings).toEqual([]);
    expect(cluster.wide).toMatchObject({
      name: 'kwfirst',
      kubernetesVersion: '1.36.3',
      endpoint: { host: 'api.kwfirst.kubewright.internal' },
      network: { plugin: 'flannel', podCIDR: '10.244.0.0/16', serviceCIDR: '10.96.0.0/16' },
    });
    expect([cluster.wide.defaults, cluster.wide.network.policy]).toEqual([undefined, undefined]);
    expect(cluster.nodes.map(({ name, role, address }) => `${name} ${role} ${address.openFor(name)}`)).toEqual([
      'cp-1 control-plane 10.88.212.11',
      'w-1 worker 10.88.212.21',
    ]);
  });

  it('the lock file accepts the same artifacts, and no other bytes', async () => {
    const lock = (await readLock(recorded('cluster.yaml')))!.lock!;
    expect(lock).toMatchObject({ kubernetes: '1.36.3', architecture: 'amd64', source: 'go' });
    const index = await readIndex(recorded('bundle'));
    const artifacts = clusterArtifacts.map((name) => ({
      name,
      version: artifactVersion(releaseFrom('go', release, lock), name),
      sha256: index.artifacts.find((each) => each.name === name)?.sha256,
    }));
    expect(lockDifferences(lock, { ...lock, artifacts })).toEqual([]);
    const changed = artifacts.map((artifact) =>
      artifact.name === 'kubelet' ? { ...artifact, sha256: '0'.repeat(64) } : artifact,
    );
    expect(lockDifferences(lock, { ...lock, artifacts: changed })).toEqual([
      expect.stringMatching(/^kubelet: sha256 9206effe0ba6/),
    ]);
  });

  it('the bundle has everything for a cluster without network policies', async () => {
    const index = await readIndex(recorded('bundle'));
    expect(() => checkIndex('bundle', index, { kubernetes: '1.36.3', names: clusterArtifacts })).not.toThrow();
    expect(index.artifacts.flatMap(({ images = [] }) => images.map(({ name }) => name))).toContainEqual(
      expect.stringMatching(/\/kube-apiserver:v1\.36\.3$/),
    );
    const source = { words: 'the bundle', names: index.artifacts.map(({ name }) => name) };
    expect(
      neededArtifacts(source, { parts: plainParts({ policy: 'disabled' }), etcdBridge: false, uploads: false }),
    ).toEqual(source.names);
    expect(() => neededArtifacts(source, { parts: plainParts(), etcdBridge: false, uploads: false })).toThrow(
      'It lacks images-policy',
    );
  });

  it('the journal shows the last run', () => {
    vi.stubEnv('XDG_STATE_HOME', recorded('state'));
    expect(lastRunOf(journalDirectory('kwfirst'))).toMatchObject({
      lastRun: { command: 'apply', result: 'succeeded', stepsRun: 1, unfinished: [] },
    });
    expect(leftByLastRun(journalDirectory('kwfirst'))).toBeUndefined();
  });

  it('the lab has its machines and its saved state', async () => {
    vi.stubEnv('XDG_STATE_HOME', recorded('state'));
    const [lab] = await readLabStates();
    expect(lab).toMatchObject({ name: 'kwfirst', subnet: '10.88.212.0/24' });
    expect(lab!.machines.map(({ name, role }) => `${name} ${role}`)).toEqual(['cp-1 control-plane', 'w-1 worker']);
    expect(rootfsOf(lab!, 'w-1')).toMatch(/\/lab-rootfs-bookworm-\w+\/rootfs$/);
    expect(await readSaved('kwfirst')).toEqual({ lab, running: ['cp-1', 'w-1'] });
  });

  // The name of an entry contains the architecture.
  it.runIf(hostArchitecture() === 'amd64')('an entry of the cache is found under its old name', async () => {
    await cp(recorded('cache'), scratch, { recursive: true });
    // The program is not recorded. The reader checks only its size.
    const path = join(scratch, 'entries', 'pause-3.10.2-linux-amd64-f4f0c91ea2d6', 'pause');
    await writeFile(path, '');
    await truncate(path, 686_704);
    const [found] = await listArtifacts(release, ['pause'], { cacheDir: scratch });
    expect(found).toMatchObject({ state: 'ready', artifact: { version: '3.10.2', path } });
    expect(found?.artifact?.sha256).toMatch(/^f0c393ba6a7f/);
  });
});
