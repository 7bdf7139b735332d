import { askNode } from '../../../app/fleet/ask-node.ts';
import type { Fleet } from '../../../app/fleet/fleet.ts';
import type { AuditReach } from '../../../app/fleet/open-named-hosts.ts';
import { AwaitedMachines } from '../../../app/look/awaited-machines.ts';
import { AppError } from '../../../errors/app-error.ts';
import { compareVotes } from '../../../facts/decisions/authority-votes.ts';
import { serverAt } from '../../../facts/machine/addresses.ts';
import type { Question } from '../../../facts/question.ts';
import type { Host } from '../../../hosts/host.ts';
import { known, unknown, type Fact } from '../../../plan/fact.ts';
import { toHostId, type HostId } from '../../../plan/plan.ts';
import { splitWords } from '../../../rules/evidence/control-plane-doubts.ts';
import type { OnProgress } from '../../../util/progress.ts';
import type { AuditedMachine, AuditSnapshot } from '../facts/audit-snapshot.ts';
import { clusterAccess } from '../facts/cluster-access.ts';
import type { ClusterView } from '../facts/cluster-view.ts';
import { confirmServersScript } from '../facts/confirm-servers.ts';
import { isMachineAddress } from '../facts/machine-address.ts';
import { addressesOfMachine, leadsOf, nameOfMachine, undialledAddresses } from '../facts/machines-of-cluster.ts';
import type { Discovered } from '../facts/parse-discovered.ts';
import { discoverMachine, inspectMachine, readClusterThrough, type Looked } from './look-at-machine.ts';

/** Everything that an audit saw, and the connections to the machines. */
export interface AuditLook {
  readonly snapshot: AuditSnapshot;
  /** Connections by the names in `snapshot.machines`. */
  readonly fleet: Fleet;
  /** Machines that were not trusted about the cluster, and why. */
  readonly doubts: readonly string[];
}

/** Receives the control planes of a cluster file after their first round trip. */
export type OnControlPlanes = (found: readonly Omit<Looked, 'facts'>[]) => void;

interface Believed {
  readonly cluster: Fact<ClusterView>;
  readonly doubts: readonly string[];
}

/**
 * Inspects the given machines, then the cluster through one of them, then all further machines that the cluster names.
 * Each machine takes two round trips. Machines found on the way are not asked about the cluster, unless a given machine
 * has confirmed their API server over TLS.
 */
export async function lookForAudit(
  reach: AuditReach,
  signal: AbortSignal,
  onProgress?: OnProgress,
  onControlPlanes?: OnControlPlanes,
): Promise<AuditLook> {
  using awaited = new AwaitedMachines(onProgress);
  const more = (addresses: readonly string[]): readonly Host[] => reach.more(addresses.filter(isMachineAddress));
  const given = await lookAt(reach.given, awaited, signal);
  const speakers = given.found.filter(({ host }) => reach.controlPlanes?.includes(host.target.name) ?? true);
  if (reach.controlPlanes !== undefined) onControlPlanes?.(speakers);
  const [first, seen] = await Promise.all([readCluster(speakers, signal), given.machines]);
  const { cluster: answer, doubts } = await believed(
    first,
    seen.filter(({ host }) => speakers.some((speaker) => speaker.host === host)),
    signal,
  );
  let cluster = answer;
  let machines = seen;
  if (cluster.state !== 'known' && reach.controlPlanes === undefined && doubts.length === 0) {
    // None of them is a control plane that answers, but they may know the address of one.
    const leads = await lookAt(more(leadsOf(seen.map(({ facts }) => facts))), awaited, signal);
    const confirmed = await confirmedBy(seen, leads.found, signal);
    if (confirmed.length > 0) cluster = await readCluster(confirmed, signal);
    else if (leads.found.length > 0)
      cluster = unknown(
        `no API server at ${leads.found.map(({ host }) => host.target.address).join(', ')} has a certificate from the CA of the named machines. Name a control plane`,
      );
    machines = [...seen, ...(await leads.machines)];
  }
  const known = machines.flatMap(({ found }) => (found.state === 'known' ? addressesOfMachine(found.value) : []));
  const dialled = machines.map(({ host }) => host.target.address);
  const rest = cluster.state === 'known' ? more(undialledAddresses(cluster.value, [...known, ...dialled])) : [];
  const others = await (await lookAt(rest, awaited, signal)).machines;
  return { ...named([...machines, ...others], cluster, reach), doubts };
}

interface Looking {
  readonly found: readonly Omit<Looked, 'facts'>[];
  readonly machines: Promise<readonly Looked[]>;
}

/** Returns before the inspection ends, so that the cluster is read at the same time. */
async function lookAt(hosts: readonly Host[], awaited: AwaitedMachines, signal: AbortSignal): Promise<Looking> {
  const found = await Promise.all(
    hosts.map(async (host) => ({
      host,
      found: await awaited.answerOf(host.target.name, discoverMachine(host, signal)),
    })),
  );
  const inspect = async (entry: Omit<Looked, 'facts'>): Promise<Looked> => ({
    ...entry,
    facts: await awaited.answerOf(entry.host.target.name, inspectMachine(entry.host, entry.found, signal)),
  });
  return { found, machines: Promise.all(found.map(inspect)) };
}

/** Asks the machines in order until one answers. */
async function readCluster(found: readonly Omit<Looked, 'facts'>[], signal: AbortSignal): Promise<Fact<ClusterView>> {
  const failures: string[] = [];
  for (const { host, found: fact } of found) {
    const answer = fact.state === 'known' ? await readClusterThrough(host, fact.value, signal) : undefined;
    if (answer?.state === 'known') return answer;
    if (answer !== undefined) failures.push(answer.why);
  }
  return unknown(
    failures.length === 0
      ? 'no reachable machine runs an API server'
      : `no API server answered: ${failures.join('; ')}`,
  );
}

/**
 * Returns the first answer, unless its machine trusts another CA than most of the candidates.
 * In that case, asks the majority.
 */
async function believed(first: Fact<ClusterView>, speakers: readonly Looked[], signal: AbortSignal): Promise<Believed> {
  const votes = speakers.flatMap(({ host, facts }) => {
    const certificates = new Set(
      facts.state === 'known' ? Object.values(facts.value.kubeconfigs).flatMap(({ authorities }) => authorities) : [],
    );
    return certificates.size === 0 ? [] : [{ name: host.target.name, certificates }];
  });
  const { agreed, differing, partial, split } = compareVotes(votes);
  if (split.length > 0) return { cluster: unknown(splitWords(split)), doubts: [splitWords(split)] };
  const doubts = [...differing, ...partial].map(
    (name) =>
      `kubewright ignores what ${name} reports about the cluster: its kubeconfigs trust another CA than those of ${agreed.join(', ')}`,
  );
  if (first.state !== 'known' || votes.length === 0 || agreed.includes(first.value.via))
    return { cluster: first, doubts };
  const others = speakers.filter(({ host }) => agreed.includes(host.target.name));
  return { cluster: await readCluster(others, signal), doubts };
}

/** Machines by node name. A machine that was reached in two ways appears once. */
function named(looked: readonly Looked[], cluster: Fact<ClusterView>, reach: AuditReach): Omit<AuditLook, 'doubts'> {
  const listed = reach.controlPlanes === undefined ? [] : reach.given.map(({ target }) => target.name);
  const machines = new Map<string, AuditedMachine>();
  const fleet = new Map<HostId, Host>();
  for (const each of looked) {
    const { host, facts } = each;
    const name = nameOf(each, cluster, listed);
    if (machines.get(name)?.facts.state === 'known') continue;
    machines.set(name, { name, address: host.target.address, facts });
    fleet.set(toHostId(name), host);
  }
  return { snapshot: { machines: [...machines.values()], cluster }, fleet };
}

/**
 * Name of the node that runs on a machine. If the machine was reached at a node's address, only that address counts.
 * Its own list of addresses could otherwise claim the place of another node.
 * `listed` contains the names in a cluster file. A machine of the file never gets the name of another one there.
 */
function nameOf(
  { host: { target }, facts }: Pick<Looked, 'host' | 'facts'>,
  cluster: Fact<ClusterView>,
  listed: readonly string[],
): string {
  const nodes = cluster.state === 'known' ? cluster.value.nodes : {};
  if (listed.includes(target.name) && target.name in nodes) return target.name;
  const isNodes = Object.values(nodes).some(({ internalIPs }) => internalIPs.includes(target.address));
  const addresses = [{ interface: '', address: target.address, prefixLength: 0 }];
  const name = nameOfMachine(
    facts.state === 'known' && isNodes ? known({ ...facts.value, addresses }) : facts,
    target,
    cluster,
  );
  return listed.includes(name) ? target.name : name;
}

const confirmQuestion = (machine: Discovered, servers: readonly string[]): Question<readonly string[]> => ({
  id: 'confirmed-servers',
  script: confirmServersScript(machine, servers),
  parse: (answer) => answer.split('\n').map((line) => line.trim()),
  timeoutMs: 30_000,
});

type Found = Omit<Looked, 'facts'>;

/**
 * Machines whose API server has a certificate from the CA that the user's named machines trust.
 * The named machines check that themselves over TLS, because files on the other machine prove nothing.
 */
async function confirmedBy(
  named: readonly Found[],
  leads: readonly Found[],
  signal: AbortSignal,
): Promise<readonly Found[]> {
  const servers = new Map(leads.flatMap((lead) => serverOf(lead).map((server) => [server, lead] as const)));
  if (servers.size === 0) return [];
  for (const { host, found } of named) {
    if (found.state !== 'known') continue;
    try {
      const urls = await askNode(host, confirmQuestion(found.value, [...servers.keys()]), signal);
      const confirmed = urls.flatMap((url) => servers.get(url) ?? []);
      if (confirmed.length > 0) return confirmed;
    } catch (error) {
      // Ask the next machine. Interruptions and defects are thrown again.
      if (signal.aborted || !(error instanceof AppError)) throw error;
    }
  }
  return [];
}

/** URL of the API server on a lead, as other machines reach it. */
function serverOf({ host, found }: Found): readonly string[] {
  const access = found.state === 'known' ? clusterAccess(found.value) : undefined;
  const port = /:(\d+)$/.exec(access?.server ?? '')?.[1];
  return port === undefined ? [] : [serverAt(host.target.address, port)];
}
