import { askApiService, askApiServer, everythingOf, type Remaining } from '../attempts.ts';
import { auditFrom } from '../audit.ts';
import type { Ended } from '../kubewright.ts';
import { resolveFromPod } from '../probe-pods.ts';
import { removeControlPlane } from '../remove-control-plane.ts';
import { hostPace } from '../host-pace.ts';
import { failed, inWords, sampleAll, sampleDuring, type Attempt, type Sample, type Watched } from '../samples.ts';
import type { Machine } from '../test-lab.ts';
import type { Story } from './story.ts';

/** Slower hosts get fewer questions. Otherwise, these would keep them busy. */
const everyMs = (): number => 500 * hostPace();
/**
 * Maximum time between the failure of a request and that of its server.
 * Each is asked twice a second, and a server that ends leaves the endpoints a moment later.
 */
const TOGETHER_MS = 3000;
const AFTERWARDS_MS = 60_000;

const BY_SERVICE = 'the API by its service';
const BY_NAME = 'a name in a pod';
const METRICS = 'kubectl top nodes';
const OF_SERVER = 'the API server';

/**
 * Runs `audit --fix` while pods and machines use the service of the API and DNS.
 * Meanwhile, each API server is asked directly.
 */
export async function repair(
  { first, controlPlanes, worker, cluster }: Story,
  { pods }: Remaining,
): Promise<Watched<Ended>> {
  const { machines } = cluster;
  const attempts: readonly (readonly [string, Attempt])[] = [
    ...machines.map((machine) => [`${BY_SERVICE}, ${machine.name}`, () => askApiService(machine)] as const),
    ...machines.map(
      (machine) =>
        [`${BY_NAME}, ${machine.name}`, () => resolveFromPod(machine, pods.get(machine.name) ?? '')] as const,
    ),
    ...controlPlanes.map((server) => [`${OF_SERVER} of ${server.name}`, () => askApiServer(worker, server)] as const),
  ];
  const watched = await sampleDuring(() => auditFrom(first, '--fix', '--yes'), everyMs(), Object.fromEntries(attempts));
  report(`audit --fix, ${watched.result.seconds.toFixed(1)} s`, watched.samples);
  return watched;
}

interface Downtime {
  readonly server: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Each time span from the first failure in a row to the end of the last one. */
function downtimes([server, tries]: readonly [string, readonly Sample[]]): readonly Downtime[] {
  return tries.reduce<readonly Downtime[]>((all, { isGood, atMs, tookMs }, index) => {
    if (isGood) return all;
    const last = all.at(-1);
    return last === undefined || tries[index - 1]?.isGood === true
      ? [...all, { server, fromMs: atMs, toMs: atMs + tookMs }]
      : [...all.slice(0, -1), { ...last, toMs: atMs + tookMs }];
  }, []);
}

/**
 * Failures of clients that the restart of one API server does not explain, and API servers that were down at the same
 * time. Names in pods depend on no single server, so every failure counts.
 */
export function unexplained({ samples }: Watched<unknown>): readonly string[] {
  const isServer = ([what]: readonly [string, unknown]): boolean => what.startsWith(OF_SERVER);
  const downs = [...samples].filter(isServer).flatMap(downtimes);
  const together = downs.filter((down) =>
    downs.some((other) => other.server !== down.server && other.fromMs <= down.toMs && down.fromMs <= other.toMs),
  );
  const isExplained = (what: string, { atMs, tookMs }: Sample): boolean =>
    what.startsWith(BY_SERVICE) &&
    downs.some(({ fromMs, toMs }) => atMs + tookMs >= fromMs - TOGETHER_MS && atMs <= toMs + TOGETHER_MS);
  const failures = [...samples]
    .filter((each) => !isServer(each))
    .flatMap(([what, tries]) =>
      failed(tries)
        .filter((each) => !isExplained(what, each))
        .map(({ atMs, detail }) => `${what}, ${atMs} ms: ${detail}`),
    );
  return [
    ...failures,
    ...together.map(
      ({ server, fromMs, toMs }) => `${server} was down from ${fromMs} to ${toMs} ms, and another with it`,
    ),
  ];
}

/**
 * Removes the first control plane while clients use everything on the other machines, and watches for another minute.
 * That is longer than the 45 s after which client-go gives up a connection to a lost machine.
 * Any failed question about the cluster in that minute fails the test.
 */
export async function removeWatched(
  { first, observer, operator }: Pick<Story, 'first' | 'observer' | 'operator'>,
  remaining: Remaining,
  inThatMinute: () => Promise<void>,
): Promise<ReadonlyMap<string, readonly Sample[]>> {
  const attempts = everythingOf(remaining);
  const paceMs = everyMs();
  const { samples } = await sampleDuring(
    () => removeControlPlane({ victim: first, observer, operator }),
    paceMs,
    attempts,
  );
  report(`while ${first.name} is removed`, samples);
  const [afterwards] = await Promise.all([sampleAll(AFTERWARDS_MS, paceMs, attempts), inThatMinute()]);
  report(`${first.name} removed`, afterwards);
  return new Map([...samples].map(([what, tries]) => [what, joined(tries, afterwards.get(what) ?? [])]));
}

/** Merges the samples of two runs. */
function joined(first: readonly Sample[], second: readonly Sample[]): readonly Sample[] {
  const endMs = Math.max(0, ...first.map(({ atMs, tookMs }) => atMs + tookMs));
  return [...first, ...second.map((each) => ({ ...each, atMs: endMs + each.atMs }))];
}

/**
 * What failed while a control plane left. For some seconds, until every kube-proxy knows about it, a request to the
 * API's service or to metrics may still go to a server that ends there. kubectl on the remaining machines and names in
 * pods have a component in between that tries another server.
 */
export function failuresOf(samples: ReadonlyMap<string, readonly Sample[]>): readonly string[] {
  return [...samples].flatMap(([what, tries]) => {
    const bad = failed(tries);
    const isBound = what.startsWith(BY_SERVICE) || what === METRICS;
    // The first request may hang until its time is over.
    const untilMs = isBound && bad[0] !== undefined ? bad[0].atMs + bad[0].tookMs + TOGETHER_MS : 0;
    return bad.filter(({ atMs }) => atMs >= untilMs).map(({ atMs, detail }) => `${what}, ${atMs} ms: ${detail}`);
  });
}

/** Repeats tries that must fail for a while. Returns those that succeeded, by what was tried. */
export async function successesFor(
  forMs: number,
  attempts: Readonly<Record<string, Attempt>>,
): Promise<readonly string[]> {
  const samples = [...(await sampleAll(forMs, everyMs(), attempts))];
  return samples.flatMap(([what, tries]) =>
    tries.filter(({ isGood }) => isGood).map(({ atMs }) => `${what}: ${atMs} ms`),
  );
}

/** Each pod resolves the name of a service. */
export function nameInPods({ machines, pods }: Remaining, name: string): Readonly<Record<string, Attempt>> {
  return Object.fromEntries(
    machines.map((machine: Machine) => [
      `${name}, ${machine.name}`,
      () => resolveFromPod(machine, pods.get(machine.name) ?? '', name),
    ]),
  );
}

function report(event: string, samples: ReadonlyMap<string, readonly Sample[]>): void {
  for (const [what, tries] of samples) console.log(`${event}; ${what}: ${inWords(tries)}`);
}
