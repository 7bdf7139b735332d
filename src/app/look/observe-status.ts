import { CONTROL_PLANE_TRACES } from '../../facts/decisions/control-plane-authorities.ts';
import { parseStatusView, STATUS_READS, statusScript, type StatusView } from '../../facts/observe/status-view.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import type { Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { askNode } from '../fleet/ask-node.ts';
import { lookAtFleet, type Seen } from './look-at-fleet.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { observeHost } from './observe-fleet.ts';
import { unseenFact } from './unseen-fact.ts';
import { scaled } from '../../hosts/timeout-factor.ts';

/**
 * `status` promises an answer within ten seconds.
 * The rest is for machines of removed nodes, and for closing connections.
 */
export const STATUS_LOOK_MS = 8000;
/**
 * Later answers of a large fleet may be this far apart.
 * The next control plane is also asked about the cluster if one is silent for this long.
 */
const PATIENCE_MS = 2000;

const statusQuestion = (via: HostId): Question<Fact<StatusView>> => ({
  id: 'status',
  script: statusScript(),
  reads: STATUS_READS,
  parse: (answer, fromApi) => parseStatusView(answer, via, fromApi),
  timeoutMs: STATUS_LOOK_MS,
});

export type StatusSnapshot = Seen<StatusView>;

export interface StatusLook {
  readonly fleet: Fleet;
  /** Control planes of the cluster file. They may be asked about the cluster. */
  readonly controlPlanes: readonly HostId[];
  /** Questions to each machine. */
  readonly probes: (hostId: HostId) => readonly ProbeRequest[];
  readonly signal: AbortSignal;
  readonly patienceMs?: number;
  readonly mostMs?: number;
}

/** Looks at every machine and at the cluster. Parts that do not answer in time are unknown. */
export function observeStatus({
  fleet,
  controlPlanes,
  probes,
  signal,
  patienceMs = PATIENCE_MS,
  mostMs = STATUS_LOOK_MS,
}: StatusLook): Promise<StatusSnapshot> {
  return lookAtFleet({
    fleet,
    controlPlanes,
    signal,
    headStartMs: patienceMs,
    budget: { patienceMs: scaled(patienceMs), mostMs: scaled(mostMs) },
    readHost: (hostId, host, stop) => observeHost(host, [...probes(hostId), ...CONTROL_PLANE_TRACES], stop),
    readCluster: readView,
  });
}

async function readView(hostId: HostId, host: Host, signal: AbortSignal): Promise<Fact<StatusView>> {
  try {
    return await askNode(host, statusQuestion(hostId), signal);
  } catch (error) {
    return unseenFact(error, signal);
  }
}
