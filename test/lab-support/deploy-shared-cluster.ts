import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { parse } from 'yaml';
import { defaultVersion } from '../../src/catalogue/catalogue.ts';
import { captureToken } from './capture-tokens.ts';
import { downloadInto } from './downloading-workstation.ts';
import { hostPace } from './host-pace.ts';
import { kubewright, mustKubewright, type Ended } from './kubewright.ts';
import { readmeCommands, withValues } from './readme-commands.ts';
import { KEPT_IN, SHARED_FILES, isControlPlane, type SharedCluster } from './shared-cluster.ts';
import { logSsh } from './ssh-log.ts';
import { lockTestLabs } from './lock-test-labs.ts';
import { BY_SUDO, LONG_LEASES, writeSharedClusterFile } from './shared-settings.ts';
import { addSudoUser } from './sudo-users.ts';
import { SHARED_LAB, clearLab, raiseLab, type Machine } from './test-lab.ts';
import type { UpstreamMirror } from './upstream-mirror.ts';
import { watchArguments } from './watch-arguments.ts';

/** Set this to work on a test that creates its own lab. The shared cluster is then not deployed. */
const IS_ALONE = process.env['KUBEWRIGHT_TEST_ALONE'] === '1';

/**
 * Deploys the cluster that tests share on bare machines, and removes it at the end of all tests.
 * The tests themselves report what is wrong with it.
 */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  if (IS_ALONE) return (await lockTestLabs()).release;
  // As the manual advises for slow machines. Otherwise a look gives up on one control plane, and asks the next.
  if (project.name === 'e2e') process.env['KUBEWRIGHT_TIMEOUT_FACTOR'] ??= String(Math.ceil(hostPace()));
  const kept = KEPT_IN === undefined ? undefined : readKept(KEPT_IN);
  const lock = await lockTestLabs();
  const directory = KEPT_IN ?? mkdtempSync(join(tmpdir(), 'kubewright-test-'));
  let mirror: UpstreamMirror | undefined;
  const remove = async (): Promise<void> => {
    try {
      await mirror?.close();
      if (KEPT_IN !== undefined) return;
      await clearLab(SHARED_LAB);
      rmSync(directory, { recursive: true, force: true });
    } finally {
      await lock.release();
    }
  };
  try {
    // The cluster of `make test` is downloaded, as the README shows.
    // That of `make soak` comes from a bundle of source go.
    const isDownloaded = project.name === 'e2e';
    if (kept === undefined && isDownloaded) mirror = await downloadInto(directory);
    project.provide(
      'sharedCluster',
      kept ?? (await deploy(directory, isDownloaded ? startFromReadme : startFromBundle, mirror)),
    );
    return remove;
  } catch (error) {
    await remove();
    throw error;
  }
}

function readKept(directory: string): SharedCluster | undefined {
  const record = join(directory, SHARED_FILES.record);
  if (existsSync(record)) return JSON.parse(readFileSync(record, 'utf8')) as SharedCluster;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return undefined;
}

/** Writes the cluster file and gets the artifacts. Returns the words of `apply`. */
type Start = (clusterFile: string, machines: readonly Machine[]) => Promise<readonly string[]>;

/**
 * The README's `init` and `plan`. In between, the file gets the lab's SSH key and the settings that the tests look for.
 */
const startFromReadme: Start = async (clusterFile, machines) => {
  const { init, plan, apply } = readmeCommands();
  const cwd = dirname(clusterFile);
  const addresses = (isWanted: boolean): string =>
    machines.flatMap((machine) => (isControlPlane(machine) === isWanted ? [machine.address] : [])).join(',');
  const own = withValues(init, {
    '--name': SHARED_LAB.name,
    '--control-plane': addresses(true),
    '--worker': addresses(false),
  });
  // Only this release is built for the tests.
  await mustKubewright([...own, '--kubernetes', defaultVersion], { cwd });
  const { ssh: _ssh, ...spec } = (
    parse(readFileSync(clusterFile, 'utf8')) as { readonly spec: Record<string, unknown> }
  ).spec;
  await writeSharedClusterFile(clusterFile, machines, spec, LONG_LEASES);
  writeFileSync(join(cwd, SHARED_FILES.planErrors), (await mustKubewright(plan, { cwd })).stderr);
  return apply;
};

/** Like without a network. The bundle has links, so it takes only two seconds. */
const startFromBundle: Start = async (clusterFile, machines) => {
  await writeSharedClusterFile(clusterFile, machines);
  const bundle = join(dirname(clusterFile), 'bundle');
  await mustKubewright(['artifacts', 'bundle', '-o', bundle, '-f', clusterFile, '--link', '--source', 'go']);
  return ['apply', '--source', `bundle:${bundle}`];
};

async function deploy(directory: string, begin: Start, mirror: UpstreamMirror | undefined): Promise<SharedCluster> {
  await clearLab(SHARED_LAB);
  const began = Date.now();
  const machines = await raiseLab(SHARED_LAB);
  await Promise.all(machines.filter(({ name }) => name === BY_SUDO).map((machine) => addSudoUser(machine)));
  const labSeconds = (Date.now() - began) / 1000;
  const clusterFile = join(directory, 'cluster.yaml');
  const apply = await begin(clusterFile, machines);
  const log = logSsh(directory);
  const { ended, token } = await applyWatched(apply, machines, { directory, env: log.env });
  const cluster: SharedCluster = {
    directory,
    clusterFile,
    machines,
    labSeconds,
    token,
    faults: Object.fromEntries(mirror?.faults ?? []),
    kubeconfig: join(directory, 'kubeconfig'),
    since: Math.floor(began / 1000),
    applySeconds: ended.seconds,
    applyExitCode: ended.exitCode,
    roundTrips: log.roundTrips(),
  };
  if (ended.exitCode === 0)
    await mustKubewright(withValues(readmeCommands().kubeconfig, { '--out': cluster.kubeconfig }), { cwd: directory });
  writeFileSync(join(directory, SHARED_FILES.record), JSON.stringify(cluster), { mode: 0o600 });
  return cluster;
}

interface Surroundings {
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Runs the deployment. Meanwhile, watches the arguments of processes and captures the token. */
async function applyWatched(
  apply: readonly string[],
  machines: readonly Machine[],
  { directory, env }: Surroundings,
): Promise<{ readonly ended: Ended; readonly token: string | undefined }> {
  const over = new AbortController();
  const watch = watchArguments();
  const caught = captureToken(machines, over.signal);
  const ended = await kubewright([...apply, '--yes', '--no-verify', '-o', 'json'], { cwd: directory, env });
  over.abort();
  watch.stop();
  const write = (file: keyof typeof SHARED_FILES, text: string): void =>
    writeFileSync(join(directory, SHARED_FILES[file]), text, { mode: 0o600 });
  write('events', ended.stdout);
  write('errors', ended.stderr);
  write('seenArguments', [...watch.seen].join('\n'));
  return { ended, token: await caught };
}
