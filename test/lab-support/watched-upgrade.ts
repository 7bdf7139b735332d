import type { KnownVersion } from '../../src/catalogue/catalogue.ts';
import type { EventJson } from '../../src/contract/event.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { reportOfClient, startClient, type ClientFailure } from './cluster-client.ts';
import { isOfStop } from './explained-failures.ts';
import type { UpgradedCluster } from './upgraded-cluster.ts';

/** The client gives up on a request after 5 s, so it has reported all earlier ones after this many more. */
const AFTERWARDS = 60;
const RESTARTS = /^cp-\d+\/(upgrade|upgrade-kubelet|upgrade-etcd|bridge-etcd)$/;

/** Waits until the client has sent this many more requests of each kind. */
async function goOn({ operator }: UpgradedCluster, requests: number): Promise<void> {
  const sent = async (): Promise<number> => Math.min(...Object.values((await reportOfClient(operator)).counts));
  const wanted = (await sent()) + requests;
  await pollUntil(async () => ((await sent()) >= wanted ? true : undefined), {
    what: 'requests of the client',
    deadlineMs: 30_000 + requests * 200,
    everyMs: 2000,
  });
}

/** Starts the client, and returns its failures while nothing changes. If there are any, the host is too busy. */
export async function failuresAtRest(
  cluster: UpgradedCluster,
  version: KnownVersion,
  seconds: number,
): Promise<readonly ClientFailure[]> {
  await startClient(cluster.operator, cluster.machine('w-1'), version);
  await goOn(cluster, AFTERWARDS);
  const fromMs = Date.now();
  await goOn(cluster, seconds * 10);
  return (await reportOfClient(cluster.operator)).failures.filter(({ atMs }) => atMs >= fromMs);
}

/**
 * Applies the file while the client runs. Returns the events, and the failed requests that no restart of an API server
 * or its etcd explains.
 */
export async function applyWatched(
  cluster: UpgradedCluster,
  ...words: readonly string[]
): Promise<{ readonly events: readonly EventJson[]; readonly failed: readonly string[] }> {
  const fromMs = Date.now();
  const before = await reportOfClient(cluster.operator);
  const { exitCode, stdout, stderr, seconds } = await cluster.run(
    'apply',
    '--yes',
    '--source',
    'go',
    '-o',
    'json',
    ...words,
  );
  if (exitCode !== 0) throw new Error(`apply ended with ${exitCode}\n${stdout.slice(-5000)}\n${stderr}`);
  await goOn(cluster, AFTERWARDS);
  const events = stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as EventJson]));
  const after = await reportOfClient(cluster.operator);
  const failures = after.failures.filter(({ atMs }) => atMs >= fromMs);
  const failed = failures
    .filter((failure) => !isOfStop(failure, events, RESTARTS))
    .map(({ kind, atMs, error }) => `${new Date(atMs).toISOString()} ${kind}: ${error}`);
  const counted =
    `${after.counts.http - before.counts.http} requests of each kind, ` +
    `${failures.length - failed.length} reads failed during restarts, ${failed.length} other failures`;
  console.log(`apply ${words.join(' ')}: ${seconds.toFixed(0)} s, ${counted}`);
  return { events, failed };
}
