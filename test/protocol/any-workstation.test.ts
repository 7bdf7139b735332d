import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { planCluster } from '../../src/app/deploy/plan-cluster.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { constantsText } from '../../src/app/releases/testing/kubeadm-entry.ts';
import { releaseFrom } from '../../src/artifacts/maker.ts';
import { pretendWorkstation } from '../../src/artifacts/testing/pretend-workstation.ts';
import { archiveWith, publish } from '../../src/artifacts/testing/published-release.ts';
import { startUpstream, type UpstreamServer } from '../../src/artifacts/testing/upstream-server.ts';
import { useAsMirror } from '../../src/artifacts/testing/use-as-mirror.ts';
import { architectures } from '../../src/catalogue/architectures.ts';
import { presumedRelease } from '../../src/catalogue/catalogue.ts';
import { runOnBench, type CliRun } from '../../src/cli/testing/cli-bench.ts';
import { artifactLockSchema } from '../../src/contract/artifact-lock.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { verbs as realVerbs } from '../../src/app/verbs.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { clusterText, controlPlane } from '../../src/spec/testing/cluster-texts.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { simulatedVerbs } from '../docs/simulated-verbs.ts';

/** Like the release that `init` chooses, it is newer than the catalogue. */
const VERSION = '1.36.77';
/** Each test fills a cache for two architectures, and writes every file to the disk. */
const TIMEOUT_MS = 120_000;
const release = releaseFrom('upstream', presumedRelease(VERSION)!);
const worker = (number: number): string => `{ name: w-${number}, address: 10.0.0.2${number}, role: worker }`;

let server: UpstreamServer;
beforeAll(async () => {
  server = await startUpstream();
  for (const architecture of architectures) publish(release, server, architecture);
  const source = `/dl.k8s.io/release/v${VERSION}/kubernetes-src.tar.gz`;
  server.files.set(
    source,
    archiveWith(source, { 'cmd/kubeadm/app/constants/constants.go': constantsText(release.tags) }),
  );
});
afterAll(() => server.close());

/**
 * A Mac with Apple's processor, and simulated machines of which w-2 is an arm64.
 * The command line, the downloads, the cache and the lock file are real.
 */
async function onMac() {
  pretendWorkstation('darwin', 'arm64');
  const folder = useAsMirror(server);
  const file = join(folder, 'cluster.yaml');
  const write = (...workers: readonly number[]) =>
    writeFile(file, clusterText({ version: VERSION, nodes: [controlPlane(1), ...workers.map(worker)] }));
  await write(1, 2);
  const world = new SimWorld((await readClusterFile(file)).cluster, new VirtualClock());
  const arm = world.machine('w-2');
  arm.facts = { ...arm.facts, platform: { ...arm.facts.platform, architecture: 'aarch64' } };
  const run = (...words: readonly string[]): Promise<CliRun> =>
    runOnBench([...words, '-f', file], {
      verbs: {
        ...simulatedVerbs(world),
        plan: async () => ({ planCluster }),
        lock: realVerbs.lock,
        artifacts: realVerbs.artifacts,
      },
    });
  const lock = async () => artifactLockSchema.parse(JSON.parse(await readFile(join(folder, 'cluster.lock'), 'utf8')));
  server.served.length = 0;
  return { folder, world, write, run, lock };
}

/** Every program that this process starts until the end of the test. */
function startedPrograms(): () => readonly string[] {
  const children: ChildProcess[] = [];
  const note = (message: unknown): void => void children.push((message as { readonly process: ChildProcess }).process);
  subscribe('child_process', note);
  onTestFinished(() => void unsubscribe('child_process', note));
  return () => [...new Set(children.map(({ spawnfile }) => spawnfile))].toSorted();
}

/** The architectures for which the publishers made the programs and images on a machine. */
async function architecturesOn(
  world: SimWorld,
  node: string,
  folder: string,
): Promise<{ readonly programs: readonly string[]; readonly images: readonly string[] }> {
  const machine = world.machine(node);
  const { images } = machine.facts;
  const published = new Map(
    [...server.files].map(([path, bytes]) => [sha256(bytes), { path, text: Buffer.from(bytes).toString() }]),
  );
  const entries = join(folder, 'cache/entries');
  const cached = await Promise.all(
    (await readdir(entries, { recursive: true, withFileTypes: true }))
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFile(join(parentPath, name), 'utf8')),
  );
  // A program from an archive has the archive's name in its text.
  const originOf = (digest: string): string =>
    published.get(digest)?.path ?? cached.find((text) => sha256(text) === digest) ?? '';
  const jsonOf = (digest: string) =>
    JSON.parse(published.get(digest.replace('sha256:', ''))?.text ?? '{}') as {
      readonly config: { readonly digest: string };
      readonly architecture: string;
    };
  return {
    programs: [...new Set([...machine.store].map((digest) => /amd64|arm64/.exec(originOf(digest))?.[0] ?? 'unknown'))],
    images: [
      ...new Set(
        Object.values(images.state === 'known' ? images.value : {}).map(
          (digest) => jsonOf(jsonOf(digest).config.digest).architecture,
        ),
      ),
    ],
  };
}

const only = (architecture: string) => ({ programs: [architecture], images: [architecture] });
const succeeds = async (running: Promise<CliRun>): Promise<CliRun> => {
  const run = await running;
  expect(run.exitCode, `${run.stdout}${run.stderr}`).toBe(0);
  return run;
};

it(
  'a Mac builds an amd64 cluster without starting a program of the nodes, ' +
    'and an arm64 worker joins with its own programs and images',
  async () => {
    const { folder, world, write, run, lock } = await onMac();
    const started = startedPrograms();
    await write(1);
    await succeeds(run('plan'));
    await succeeds(run('apply', '--yes'));
    const first = await lock();
    expect(first).toMatchObject({ architecture: 'amd64', source: 'upstream', kubeadm: release.tags });
    expect(first).not.toHaveProperty('otherArchitectures');
    expect(server.served.filter((path) => /arm64|darwin/.test(path))).toEqual([]);

    await write(1, 2);
    await succeeds(run('apply', '--yes'));
    expect(world.deeds.map(({ what, node }) => `${what} ${node}`)).toEqual(['init cp-1', 'join w-1', 'join w-2']);
    expect(await Promise.all(['cp-1', 'w-1', 'w-2'].map((node) => architecturesOn(world, node, folder)))).toEqual([
      only('amd64'),
      only('amd64'),
      only('arm64'),
    ]);
    const { otherArchitectures: [forArm] = [], ...rest } = await lock();
    expect(rest).toEqual(first);
    expect(forArm?.architecture).toBe('arm64');
    expect(forArm?.artifacts.map(({ name }) => name)).toEqual(
      first.artifacts
        .map(({ name }) => name)
        .filter((name) => !['etcdctl', 'images-control-plane', 'images-etcd-patch'].includes(name)),
    );

    expect(JSON.parse((await succeeds(run('plan', '-o', 'json'))).stdout)).toMatchObject({ steps: [] });
    expect(world.violations).toEqual([]);
    expect(started().filter((program) => program !== 'zstd')).toEqual(['ps', 'tar']);
  },
  TIMEOUT_MS,
);

it(
  'a bundle that lacks an architecture is rejected before any change, and serves both after --arch has added it',
  async () => {
    const { folder, world, run, lock } = await onMac();
    const bundle = ['artifacts', 'bundle', '-o', join(folder, 'bundle')];
    const apply = ['apply', '--yes', '--source', `bundle:${join(folder, 'bundle')}`];
    expect(await run(...bundle)).toMatchObject({ stderr: expect.stringContaining('--no-packages') as string });
    expect((await succeeds(run(...bundle, '--no-packages'))).stdout).toContain('on amd64 from');
    const rejected = await run(...apply);
    expect({ exitCode: rejected.exitCode, uploads: world.uploads }).toEqual({ exitCode: 5, uploads: [] });
    expect(`${rejected.stdout}${rejected.stderr}`).toContain('--arch');

    expect((await succeeds(run(...bundle, '--no-packages', '--arch', 'arm64'))).stdout).toContain(
      'on amd64 and arm64 from',
    );
    server.served.length = 0;
    await succeeds(run(...apply));
    expect(server.served).toEqual([]);
    expect(await Promise.all(['cp-1', 'w-2'].map((node) => architecturesOn(world, node, folder)))).toEqual([
      only('amd64'),
      only('arm64'),
    ]);
    expect((await lock()).otherArchitectures).toMatchObject([{ architecture: 'arm64' }]);
    // Each file leaves the workstation once. Nodes of one architecture pass it on.
    expect(world.uploads).toEqual([...new Set(world.uploads)]);
  },
  TIMEOUT_MS,
);
