import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makerInCache } from '../../src/app/releases/choose-maker.ts';
import { knownRelease } from '../../src/app/releases/settle-release.ts';
import type { MakerName } from '../../src/artifacts/maker.ts';
import { upstreamProblem } from '../../src/artifacts/upstream/reachability.ts';
import { knownVersions, release } from '../../src/catalogue/catalogue.ts';
import type { ArtifactLockJson } from '../../src/contract/artifact-lock.ts';
import type { ReleaseListJson } from '../../src/contract/release-list.ts';
import { kubewright, mustKubewright, type Ended } from '../lab-support/kubewright.ts';
import { cachedKubectl, kubectlJson, type OperatorKubectl } from '../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { PATCH_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../lab-support/test-lab.ts';

/** The catalogue lacks the second release, so kubewright must ask its kubeadm. */
const [FROM, TO] = ['1.36.3', '1.36.8'] as const;

/** A second build would not fit into CI, so the release must be in the cache, or come from its publishers. */
async function sourceAtHand(): Promise<MakerName | undefined> {
  const known = await knownRelease(TO, {});
  const cached = known && (await makerInCache(known));
  if (cached !== undefined) return cached;
  return (await upstreamProblem(release(FROM), new AbortController().signal)) === undefined ? 'upstream' : undefined;
}

const source = await sourceAtHand();
const FROM_SOURCE = ['--source', source ?? 'go'];
const DOWNLOADED_WITHIN_MS = 20 * 60_000;
if (source === undefined) console.log(`to test the upgrade, run: bin/kubewright artifacts ensure --kubernetes ${TO}`);

interface Pods {
  readonly items: readonly {
    readonly metadata: { readonly name: string; readonly uid: string };
    readonly status: { readonly containerStatuses?: readonly { readonly restartCount: number }[] };
  }[];
}
interface Nodes {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly status: { readonly nodeInfo: { readonly kubeletVersion: string } };
  }[];
}

describe.skipIf(source === undefined)(`a cluster goes from ${FROM} to ${TO}`, () => {
  const directory = scratchDirectory();
  const clusterFile = join(directory, 'cluster.yaml');
  const kubeconfig = join(directory, 'kubeconfig');
  let machines: readonly Machine[] = [];
  let operator: OperatorKubectl;
  const run = (...words: readonly string[]): Promise<Ended> => kubewright([...words, '-f', clusterFile]);
  const write = (version: string): Promise<void> =>
    writeClusterFile(PATCH_LAB.name, clusterFile, {}, { kubernetes: { version } });
  /** Pods that no upgrade replaces, and how often their containers have started again. */
  const stayingPods = async (): Promise<readonly string[]> => {
    const { items } = await kubectlJson<Pods>(operator, 'get', 'pods', '--namespace', 'kube-flannel');
    return items
      .map(
        ({ metadata, status }) =>
          `${metadata.name} ${metadata.uid} ` +
          String(status.containerStatuses?.map(({ restartCount }) => restartCount)),
      )
      .sort();
  };

  beforeAll(() => mustKubewright(['artifacts', 'ensure', '--kubernetes', TO, ...FROM_SOURCE]), DOWNLOADED_WITHIN_MS);

  beforeAll(async () => {
    await clearLab(PATCH_LAB);
    machines = await raiseLab(PATCH_LAB);
    await write(FROM);
    await mustKubewright(['apply', '-f', clusterFile, '--yes', ...FROM_SOURCE]);
    await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
    operator = { program: await cachedKubectl(), kubeconfig };
  });

  afterAll(() => clearLab(PATCH_LAB));

  it('with one apply, while the pods stay where they are', async () => {
    expect(knownVersions()).not.toContain(TO);
    const before = await stayingPods();
    expect(before).toHaveLength(machines.length);
    await write(TO);
    const applied = await run('apply', '--yes', ...FROM_SOURCE);
    expect(applied.exitCode, `${applied.stdout.slice(-5000)}\n${applied.stderr}`).toBe(0);
    console.log(`upgrade of ${machines.length} nodes from ${FROM} to ${TO}: ${applied.seconds.toFixed(1)} s`);
    expect(applied.stdout).not.toContain('drain');
    expect(await stayingPods()).toEqual(before);
  });

  it('and runs the new version on every node', async () => {
    const { items } = await kubectlJson<Nodes>(operator, 'get', 'nodes');
    expect(items.map(({ metadata, status }) => `${metadata.name} ${status.nodeInfo.kubeletVersion}`)).toEqual(
      machines.map(({ name }) => `${name} v${TO}`),
    );
    const { exitCode, stdout, stderr } = await run('versions', ...FROM_SOURCE, '-o', 'json');
    expect(exitCode, stderr).toBe(0);
    const { releases } = JSON.parse(stdout) as ReleaseListJson;
    expect(releases.filter(({ nodes }) => nodes.length > 0)).toMatchObject([
      { version: TO, supported: true, cached: true, nodes: machines.map(({ name }) => name) },
    ]);
  });

  it('keeps what kubeadm has answered in the lock file', async () => {
    const lock = JSON.parse(await readFile(join(directory, 'cluster.lock'), 'utf8')) as ArtifactLockJson;
    expect(lock).toMatchObject({ kubernetes: TO, kubeadm: { etcd: '3.6.8-0', coredns: 'v1.14.2', pause: '3.10.2' } });
  });

  it('leaves a second plan nothing to do', async () => {
    const planned = await run('plan', '--details', '--exit-code');
    expect(planned.exitCode, planned.stdout).toBe(0);
  });
});
