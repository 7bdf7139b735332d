import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { chooseImages, makerInCache } from '../../src/app/releases/choose-maker.ts';
import { knownRelease } from '../../src/app/releases/settle-release.ts';
import type { MakerName } from '../../src/artifacts/maker.ts';
import { upstreamProblem } from '../../src/artifacts/upstream/reachability.ts';
import { knownVersions, release } from '../../src/catalogue/catalogue.ts';
import type { ArtifactLockJson } from '../../src/contract/artifact-lock.ts';
import type { ReleaseListJson } from '../../src/contract/release-list.ts';
import { kubewright, mustKubewright, type Ended } from './kubewright.ts';
import { cachedKubectl, kubectlJson, type OperatorKubectl } from './operator-kubectl.ts';

export const FROM = '1.36.3';
/** The catalogue lacks this release, so kubewright must ask its kubeadm. */
const TO = '1.36.8';

/** Files of an earlier Go do not count, because a new cluster would build the release again with today's. */
async function cachedSource(): Promise<MakerName | undefined> {
  const known = await knownRelease(TO, {});
  const maker = known && (await makerInCache(known));
  if (known === undefined || maker === undefined) return undefined;
  return (await chooseImages(maker, known, {})).goToolchain === known.goToolchain ? maker : undefined;
}

/** A second build would take longer than the test, so the release must be in the cache, or come from its publishers. */
async function sourceAtHand(): Promise<MakerName | undefined> {
  const cached = await cachedSource();
  if (cached !== undefined) return cached;
  return (await upstreamProblem(release(FROM), new AbortController().signal)) === undefined ? 'upstream' : undefined;
}

const source = await sourceAtHand();
/** Flags for the first `apply` too, so that both releases have one source. */
export const FROM_SOURCE = ['--source', source ?? 'go'];
const DOWNLOADED_WITHIN_MS = 20 * 60_000;
if (source === undefined)
  console.log(`to test the upgrade, run: bin/kubewright artifacts ensure --source go --kubernetes ${TO}`);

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

/** Pods that no upgrade replaces, and how often their containers have started again. */
async function stayingPods(operator: OperatorKubectl): Promise<readonly string[]> {
  const { items } = await kubectlJson<Pods>(operator, 'get', 'pods', '--namespace', 'kube-flannel');
  return items
    .map(
      ({ metadata, status }) =>
        `${metadata.name} ${metadata.uid} ` + String(status.containerStatuses?.map(({ restartCount }) => restartCount)),
    )
    .sort();
}

/** Tests the upgrade of the running cluster of this file, which has these nodes. */
export function testPatchUpgrade(clusterFile: string, nodes: readonly string[]): void {
  describe.skipIf(source === undefined)(`a cluster goes from ${FROM} to ${TO}`, () => {
    upgrade(clusterFile, nodes);
  });
}

function upgrade(clusterFile: string, nodes: readonly string[]): void {
  const directory = dirname(clusterFile);
  const kubeconfig = join(directory, 'kubeconfig');
  let operator: OperatorKubectl;
  const run = (...words: readonly string[]): Promise<Ended> => kubewright([...words, '-f', clusterFile]);

  beforeAll(() => mustKubewright(['artifacts', 'ensure', '--kubernetes', TO, ...FROM_SOURCE]), DOWNLOADED_WITHIN_MS);

  beforeAll(async () => {
    await mustKubewright(['kubeconfig', '-f', clusterFile, '--out', kubeconfig]);
    operator = { program: await cachedKubectl(), kubeconfig };
  });

  it('with one apply, while the pods stay where they are', async () => {
    expect(knownVersions()).not.toContain(TO);
    const before = await stayingPods(operator);
    expect(before).toHaveLength(nodes.length);
    const document = parseDocument(await readFile(clusterFile, 'utf8'));
    document.setIn(['spec', 'kubernetes', 'version'], TO);
    await writeFile(clusterFile, String(document));
    const applied = await run('apply', '--yes', ...FROM_SOURCE);
    expect(applied.exitCode, `${applied.stdout.slice(-5000)}\n${applied.stderr}`).toBe(0);
    console.log(`upgrade of ${nodes.length} nodes from ${FROM} to ${TO}: ${applied.seconds.toFixed(1)} s`);
    expect(applied.stdout).not.toContain('drain');
    expect(await stayingPods(operator)).toEqual(before);
  });

  it('and runs the new version on every node', async () => {
    const { items } = await kubectlJson<Nodes>(operator, 'get', 'nodes');
    expect(items.map(({ metadata, status }) => `${metadata.name} ${status.nodeInfo.kubeletVersion}`)).toEqual(
      nodes.map((name) => `${name} v${TO}`),
    );
    const { exitCode, stdout, stderr } = await run('versions', ...FROM_SOURCE, '-o', 'json');
    expect(exitCode, stderr).toBe(0);
    const { releases } = JSON.parse(stdout) as ReleaseListJson;
    expect(releases.filter((each) => each.nodes.length > 0)).toMatchObject([
      { version: TO, supported: true, cached: true, nodes },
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
}
