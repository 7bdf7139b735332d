import { heldNodes } from '../../facts/decisions/held-nodes.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { stoppedServices } from '../../rules/machine/machines.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';

/** The plan of a run, with the facts from before it. */
export interface BeforeRun extends Pick<RunnablePlan, 'snapshot' | 'refused' | 'allowed'> {
  readonly plan: Pick<RunnablePlan['plan'], 'steps'>;
}

/**
 * Workers that were down before a run, and that the run does not bring back, each with the evidence.
 * Control planes are never among them, because the cluster's health depends on each one.
 */
export function knownDown(
  { nodes }: Pick<Cluster, 'nodes'>,
  { snapshot, plan, refused, allowed = [] }: BeforeRun,
): ReadonlyMap<string, string> {
  const members = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : undefined;
  const changed = new Set<string>(plan.steps.flatMap(({ on }) => ('hostId' in on ? on.hostId : [])));
  const skipped = new Set<string | undefined>([
    ...refused.map(({ hostId }) => hostId),
    ...allowed.flatMap(({ code, node }) => (code === 'unreachable' ? node : [])),
  ]);
  const held = heldNodes(nodes, snapshot);
  const whyDown = (name: string): string | undefined => {
    const [host, member] = [snapshot.hosts[toHostId(name)], members?.[name]];
    const isLeftAlone = held.has(name) || (skipped.has(name) && !changed.has(name));
    if (changed.has(name) && !isLeftAlone) return undefined;
    if (host === undefined) return member?.isSilent === true ? 'its kubelet had stopped reporting' : undefined;
    const ofMachine = whyMachineDown(host);
    if (ofMachine !== undefined) return ofMachine;
    // Steps on other nodes can end the rest, such as those that repair the network or the API.
    if (!isLeftAlone || members === undefined) return undefined;
    if (member === undefined) return 'it was not in the cluster';
    return member.isReady ? undefined : 'it was not Ready';
  };
  return new Map(
    nodes.flatMap(({ name, role }) => {
      const why = role === 'worker' ? whyDown(name) : undefined;
      return why === undefined ? [] : [[name, why] as const];
    }),
  );
}

function whyMachineDown(host: Fact<HostFacts>): string | undefined {
  // Every code stands for a machine that has answered.
  if (host.state === 'unreachable' && host.code === undefined) return `its machine was unreachable: ${host.why}`;
  const stopped = host.state === 'known' ? stoppedServices(host.value) : [];
  return stopped.length === 0 ? undefined : `${stopped.join(' and ')} did not run`;
}
