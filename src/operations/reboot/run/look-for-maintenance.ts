import { AppError } from '../../../errors/app-error.ts';
import { DRAINED_ANNOTATION } from '../../../facts/cluster-facts.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { toHostId } from '../../../plan/plan.ts';
import { count } from '../../../util/count.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { pollUntil, type PollClock } from '../../../util/poll.ts';
import { observeHost } from '../../../app/look/observe-fleet.ts';
import { observeStarted } from '../../../app/look/observe-started.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';
import { scaled } from '../../../hosts/timeout-factor.ts';

const PROBES = [{ probe: 'reboot' }] as const;
const EVERY_MS = 2000;

/** The same context with only the control planes and these nodes. */
export function withOnly<C extends SettleContext>(cluster: Cluster, names: readonly string[], context: C): C {
  const wanted = new Set([...controlPlaneIds(cluster.nodes), ...names.map(toHostId)]);
  return { ...context, fleet: new Map([...context.fleet].filter(([hostId]) => wanted.has(hostId))) };
}

/** Looks at the machines and the cluster. Throws `cluster-unreachable` if no API server answers. */
export async function lookForMaintenance(cluster: Cluster, context: SettleContext): Promise<Snapshot> {
  context.onProgress(`looking at ${count(context.fleet.size, 'machine')}`);
  const snapshot = await observeStarted(PROBES, { ...context, controlPlanes: controlPlaneIds(cluster.nodes) });
  refuseDisputed(cluster.nodes, snapshot);
  if (snapshot.cluster.state === 'known') return snapshot;
  const hint =
    'if a control plane is rebooting, wait for it and run the command again. Otherwise run kubewright status';
  throw new AppError('cluster-unreachable', `no API server answers: ${snapshot.cluster.why}`, { retry: 'safe', hint });
}

export interface RebootContext extends SettleContext {
  /** Time for a machine to come back. */
  readonly deadlineMs: number;
  readonly clock?: PollClock;
}

/**
 * Like `lookForMaintenance`, after those of the chosen nodes and control planes are back that an earlier run has sent
 * into a reboot. Throws `host-unreachable` if one does not come back, because no further node may go down then.
 * A plan that is only shown does not wait.
 */
export async function lookAfterReboots(
  cluster: Cluster,
  chosen: readonly string[],
  context: RebootContext,
): Promise<Snapshot> {
  const snapshot = await lookForMaintenance(cluster, context);
  const nodes = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  // The etcd member of a control plane that shuts down still answers for a while, so no gate would miss it.
  const controlPlanes = cluster.nodes.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const away = [...new Set([...chosen, ...controlPlanes])].filter((name) => {
    const host = hostOfNode(snapshot, name);
    return host.state === 'known'
      ? host.value.reboot?.isRebooting === true
      : chosen.includes(name) && DRAINED_ANNOTATION in (nodes[name]?.annotations ?? {});
  });
  if (away.length === 0 || context.purpose.kind === 'preview') return snapshot;
  context.onProgress(
    `waiting up to ${Math.round(scaled(context.deadlineMs) / 60_000)} min for ${nameRanges(away)}, ` +
      'which an earlier run has drained or rebooted',
  );
  for (const name of away) await awaitMachine(name, context);
  return lookForMaintenance(cluster, context);
}

async function awaitMachine(name: string, { fleet, signal, deadlineMs, clock }: RebootContext): Promise<void> {
  const host = fleet.get(toHostId(name));
  if (host === undefined) return;
  let why = '';
  const isBack = async (): Promise<true | undefined> => {
    const facts = await observeHost(host, PROBES, signal);
    why = facts.state === 'known' ? 'it is still shutting down' : facts.why;
    return facts.state === 'known' && facts.value.reboot?.isRebooting !== true ? true : undefined;
  };
  await pollUntil(isBack, {
    what: `${name} to come back`,
    deadlineMs: scaled(deadlineMs),
    everyMs: EVERY_MS,
    signal,
    ...(clock !== undefined && { clock }),
  }).catch((cause: unknown) => {
    if (!(cause instanceof AppError) || cause.code !== 'gate-closed') throw cause;
    const hint =
      'look at its console. To continue without it, ' +
      `name the other nodes, or run kubewright node remove --dead ${name}`;
    throw new AppError('host-unreachable', `${name} has not come back from its reboot; nothing was changed`, {
      details: [why],
      hint,
      retry: 'safe',
      cause,
    });
  });
}
