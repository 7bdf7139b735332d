import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { PlanJson } from '../../../src/contract/plan.ts';
import { etcdMembers } from '../etcd.ts';
import { advertised } from '../kubeadm/story.ts';
import { eventsOf } from '../run-events.ts';
import { holdsAny, needlesOf } from '../secret-needles.ts';
import { keysOf, type Secret } from '../secret-search.ts';
import { journalDirectory } from '../test-lab.ts';
import { acknowledgedWrites, type Pauses } from './clients.ts';
import type { LivingCluster } from './living-cluster.ts';
import type { Ran, State, Turn } from './operation.ts';
import { ensureWorkload, NAMESPACE } from './workload.ts';
import { beyondProtections } from '../../../src/operations/adopt/testing/first-apply.ts';

/** An election of etcd, and a request that has gone to a server that stops, each take up to five seconds. */
const LONGEST_PAUSE_SECONDS = 15;
const LONGEST_LOOKUP_PAUSE_SECONDS = 5;
/** An API server that has lost its power stays an endpoint until its lease has ended. */
const ENDPOINTS_SETTLE = { timeout: 45_000, interval: 2000 };
const TOKEN = /\b[a-z\d]{6}\.[a-z\d]{16}\b/;

/** The checks of the cluster that follow every operation. A state leaves out those that cannot hold in it. */
export async function expectSound(cluster: LivingCluster, state: State, ran: Ran): Promise<void> {
  if (state === 'bare') return;
  await expectWritesKept(cluster);
  if (state === 'one member') return;
  await expectOwnAddresses(cluster);
  await ensureWorkload(cluster);
  if (state === 'foreign') return;
  await expectMembers(cluster);
  const last = eventsOf(ran.stdout).at(-1);
  if (last?.type !== 'run.finished' || last.verification?.ok !== true) await cluster.must('verify');
  const plan = await cluster.json<PlanJson>('plan');
  expect(
    state === 'adopting' ? beyondProtections(plan) : plan.steps.map(({ id, why }) => `${id}: ${why}`),
    'the next plan',
  ).toEqual([]);
}

async function expectWritesKept(cluster: LivingCluster): Promise<void> {
  const present = new Set((await cluster.kubectl(`-n ${NAMESPACE} get configmaps -o name`)).split('\n'));
  const lost = acknowledgedWrites(cluster).filter((name) => !present.has(`configmap/${name}`));
  expect(lost, 'acknowledged writes that are lost').toEqual([]);
}

async function expectOwnAddresses(cluster: LivingCluster): Promise<void> {
  // A foreign cluster has the fault until the audit has repaired it.
  if (cluster.notes['hasSharedAddress'] === true) return;
  const { controlPlanes } = cluster;
  for (const { name, address, machine } of controlPlanes)
    expect(await advertised(machine), `the address that the API server of ${name} advertises`).toBe(address);
  const listed = async (): Promise<readonly string[]> =>
    (await cluster.kubectl(`get endpointslice kubernetes -o 'jsonpath={..addresses[*]}'`)).split(' ').toSorted();
  await expect.poll(listed, ENDPOINTS_SETTLE).toEqual(controlPlanes.map(({ address }) => address).toSorted());
}

async function expectMembers({ controlPlanes }: LivingCluster): Promise<void> {
  const wanted = controlPlanes.map(({ name, address }) => `${name} https://${address}:2380`).toSorted();
  for (const { name, machine } of controlPlanes) {
    const lines = (await etcdMembers(machine)).map(
      (member) => `${member.name} ${member.peerURLs.join()}${member.isLearner ? ' learner' : ''}`,
    );
    expect(lines.toSorted(), `the members that ${name} lists`).toEqual(wanted);
  }
}

/** `members`: the fewest control planes that the cluster has had, before or after the operation. */
export function expectShortPauses(pauses: Pauses, turn: Turn, { hadOutage }: Ran, members: number): void {
  if (turn.stops === 'everything') return;
  const { longestPauseSeconds = LONGEST_PAUSE_SECONDS } = turn;
  const canSpareOne = members >= 3 && turn.hasTwoMembers !== true;
  if (turn.stops !== 'API' && members > 1 && (canSpareOne || !hadOutage))
    expect(pauses.writes, 'the longest pause of writes').toBeLessThanOrEqual(longestPauseSeconds);
  // Both replicas of the web server or of CoreDNS may be on a node that fails.
  if (turn.stops !== 'pods' && !hadOutage)
    expect(pauses.web, 'the longest pause of the web server').toBeLessThanOrEqual(longestPauseSeconds);
}

/** `pauses`: by node. In an outage, a cache may be cut off from CoreDNS. */
export function expectLookups(
  pauses: Readonly<Record<string, number>> | undefined,
  turn: Turn,
  { hadOutage }: Ran,
): void {
  if (turn.stops === 'pods' || hadOutage) return;
  const long = Object.entries(pauses ?? {}).filter(([, seconds]) => seconds > LONGEST_LOOKUP_PAUSE_SECONDS);
  expect(long, 'long pauses of lookups through the DNS cache').toEqual([]);
}

/** The keys on all nodes that answer. */
export async function secretsOf({ nodes }: LivingCluster): Promise<readonly Secret[]> {
  return (await Promise.all(nodes.map(({ machine }) => keysOf(machine).catch(() => [])))).flat();
}

export function expectNoSecret(cluster: LivingCluster, keys: readonly Secret[]): void {
  const journals = journalDirectory(existsSync(cluster.file) ? cluster.name : cluster.lab.name);
  const newest = existsSync(journals) ? readdirSync(journals).toSorted().slice(-3) : [];
  const said = [...cluster.outputs, ...newest.map((name) => readFileSync(join(journals, name), 'utf8'))].join('\n');
  const secrets = [...keys, ...(cluster.notes.secrets ?? []).map((text) => ({ name: 'a secret of the user', text }))];
  const isShown = (some: readonly Secret[]): boolean =>
    some.length > 0 &&
    holdsAny(
      said,
      some.flatMap(({ text }) => needlesOf(text)),
    );
  const shown = isShown(secrets) ? secrets.filter((secret) => isShown([secret])).map(({ name }) => name) : [];
  expect([...new Set(shown), ...(TOKEN.test(said) ? ['a bootstrap token'] : [])], 'secrets in the output').toEqual([]);
}
