import { AppError } from '../../errors/app-error.ts';
import { BOOT_AGE_SCRIPT, parseBootAge } from '../../facts/boot-age.ts';
import { hasControlPlaneFiles } from '../../facts/decisions/control-plane-authorities.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Question } from '../../facts/question.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { HostId } from '../../plan/plan.ts';
import { INIT_MARK } from '../../shell/remote-paths.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { PollClock } from '../../util/poll.ts';
import { askNode } from '../fleet/ask-node.ts';
import { ClusterReader } from './cluster-reader.ts';
import { observeSettled, type SettleContext, type SettledLook } from './observe-settled.ts';

/** For this long after a boot, etcd and the API server may still be starting. */
const STARTING_SECONDS = 180;

const BOOT_AGE: Question<number | undefined> = {
  id: 'boot-age',
  script: BOOT_AGE_SCRIPT,
  parse: parseBootAge,
  timeoutMs: 15_000,
};

interface StartedLook extends SettledLook {
  readonly clock?: PollClock;
  /** Whether the API is down for a reason that no wait removes. */
  readonly isBroken?: (snapshot: Snapshot) => Promise<boolean>;
}

/**
 * Like `observeSettled`, for commands that need the API. SSH answers earlier after a boot than the API does. So if the
 * API is down and a control plane has just booted, this waits once for an API server and looks again.
 * The cluster may still be unknown then. A plan that is only shown does not wait.
 */
export async function observeStarted(probes: readonly ProbeRequest[], context: StartedLook): Promise<Snapshot> {
  const { fleet, controlPlanes, signal, onProgress, purpose, clock, isBroken } = context;
  const snapshot = await observeSettled(probes, context);
  if (snapshot.cluster.state === 'known' || purpose.kind === 'preview') return snapshot;
  // An interrupted `kubeadm init` may never serve.
  const able = knownHosts(snapshot)
    .filter(
      ([hostId, host]) =>
        controlPlanes.includes(hostId) && hasControlPlaneFiles(host) && host.files[INIT_MARK]?.type !== 'file',
    )
    .map(([hostId]) => hostId);
  const booted = (
    await Promise.all(able.map(async (hostId) => ((await hasJustBooted(hostId, context)) ? [hostId] : [])))
  ).flat();
  if (booted.length === 0 || (await isBroken?.(snapshot)) === true) return snapshot;
  const onWaiting = (_why: string, mostMs: number): void =>
    onProgress(`${nameRanges(booted)} booted a moment ago. Waiting up to ${mostMs / 1000} s for an API server`);
  await new ClusterReader(fleet, able, snapshot, clock)
    .pick(signal, new Set(), { onWaiting })
    .catch((error: unknown) => {
      // The command says why no API server answers.
      if (!(error instanceof AppError) || error.code !== 'cluster-unreachable') throw error;
    });
  return observeSettled(probes, context);
}

async function hasJustBooted(hostId: HostId, { fleet, signal }: SettleContext): Promise<boolean> {
  try {
    const host = fleet.get(hostId);
    const seconds = host && (await askNode(host, BOOT_AGE, signal));
    return seconds !== undefined && seconds < STARTING_SECONDS;
  } catch (error) {
    if (signal.aborted || !(error instanceof AppError)) throw error;
    return false;
  }
}
