import { randomUUID } from 'node:crypto';
import type { Action } from '../../actions/action.ts';
import { endsWithRun } from '../../actions/compile.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { packedArtifacts, type PackedArtifacts } from '../../artifacts/packed-artifacts.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { systemClock, type Clock } from '../../engine/clock.ts';
import type { RunEvent } from '../../engine/events.ts';
import type { Ports } from '../../engine/ports.ts';
import { runPlan } from '../../engine/run-plan.ts';
import type { RunResult } from '../../engine/run-result.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { countDependants } from '../../plan/weights.ts';
import type { Gate } from '../../planners/board/step-types.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { OnProgress } from '../../util/progress.ts';
import { tellingTimeLeft } from '../estimates/time-left.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { judgeGate } from '../gates/judge-gate.ts';
import { openJournal } from '../journal/journal-file.ts';
import { journalDirectory, startJournal } from '../journal/run-journal.ts';
import { lockFleet, type FleetLock } from '../locks/fleet-lock.ts';
import { ownerOfThisProcess } from '../locks/lock-owner.ts';
import { ClusterReader } from '../look/cluster-reader.ts';
import { PARALLEL_STEPS } from '../plans/parallel-steps.ts';
import { slotsOf } from '../plans/plan-json.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { FileExchange } from '../sharing/file-exchange.ts';
import { upcomingFiles, wantedFiles } from '../sharing/wanted-files.ts';
import { explainFailures } from './explain-failure.ts';
import { pollClockOf } from './poll-clock.ts';
import { ReturnDeadlines } from './return-deadlines.ts';
import { runStepOn } from './run-step-on-host.ts';
import { publishWiring } from './run-wiring.ts';
import { StepPools } from './step-pools.ts';
import { withPackedImages } from './with-packed-images.ts';

const GATE_EVERY_MS = 250;

export interface ApplyContext {
  readonly fleet: Fleet;
  /** First request to stop: no new step starts. */
  readonly signal: AbortSignal;
  /** Second request: kubewright leaves, and running scripts finish on their hosts. */
  readonly hardSignal?: AbortSignal;
  readonly emit: (event: RunEvent) => void;
  /** The command that the user ran, for the journal. */
  readonly command?: string;
  /** Receives the path of the journal when the run starts. */
  readonly onJournal?: (path: string) => void;
  /** Receives warnings that do not end the run. */
  readonly onWarning: (line: string) => void;
  /** Receives one line for each wait before the run starts. */
  readonly onProgress?: OnProgress;
  /** Clock for every wait of the run. Default: the system clock. Simulations have their own. */
  readonly clock?: Clock;
  /** Opens the journal. Default: a file on the workstation. Simulations replace it. */
  readonly openJournal?: typeof openJournal;
  /** Compresses what nodes get. Default: in the workstation's cache. */
  readonly packing?: PackedArtifacts;
}

export interface HostTraffic {
  readonly host: string;
  readonly roundTrips: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

export interface ApplyOutcome extends RunResult {
  /** Exit code of the process. */
  readonly exitCode: number;
  /** Counted since the fleet was opened, so the first look is included. */
  readonly traffic: readonly HostTraffic[];
  readonly journal: string | undefined;
}

/** Runs a plan. Throws `locked` if another run holds the lock of a node. Errors of single steps are in the outcome. */
export async function applyCluster(shown: RunnablePlan, given: ApplyContext): Promise<ApplyOutcome> {
  const planned = await withPackedImages(shown, packingOf(given, given.signal));
  const context: ApplyContext = planned.fleet === undefined ? given : { ...given, fleet: planned.fleet };
  const runId = randomUUID();
  const journal =
    planned.plan.steps.length === 0
      ? undefined
      : startJournal(
          journalDirectory(planned.journalName),
          runId,
          context.onWarning,
          context.openJournal ?? openJournal,
        );
  const withTimeLeft = tellingTimeLeft({ ...planned.json }, planned.controlPlanes);
  const emit = (raw: RunEvent): void => {
    const event = withTimeLeft(raw.type === 'run.started' ? { ...raw, ...startOf(planned, context) } : raw);
    journal?.append(event);
    const path = event.type === 'run.started' ? journal?.path() : undefined;
    if (path !== undefined) context.onJournal?.(path);
    context.emit(event);
  };
  try {
    const returns = new ReturnDeadlines(context.clock ?? systemClock);
    const ports = returns.around(portsOf(planned, context, runId));
    const wiring = { planned, fleet: context.fleet, signal: context.signal, ports };
    const result = await runPlan(planned.plan, publishWiring(wiring), {
      signal: context.signal,
      ...(context.hardSignal !== undefined && { hardSignal: context.hardSignal }),
      emit,
      limits: { parallel: PARALLEL_STEPS },
      gateEveryMs: GATE_EVERY_MS,
      deadlineMs: (gate) => returns.limitMs(gate),
      slotsOf,
      ...(planned.given !== undefined && { given: planned.given }),
      ...(context.clock !== undefined && { clock: context.clock }),
    });
    return {
      ...result,
      exitCode: exitCodeOf(result, planned),
      traffic: trafficOf(context.fleet),
      journal: journal?.path(),
    };
  } finally {
    journal?.close();
  }
}

const packingOf = ({ packing, onWarning, onProgress }: ApplyContext, signal: AbortSignal): PackedArtifacts =>
  packing ?? packedArtifacts({ root: cacheRoot(), signal, onWarning, onProgress });

/** What only the caller of the engine knows about the start of a run. */
function startOf(
  { json }: RunnablePlan,
  { command }: ApplyContext,
): Pick<Extract<RunEvent, { type: 'run.started' }>, 'command' | 'changes' | 'owner' | 'sendsBytes' | 'sharesBytes'> {
  const { sendsBytes, sharesBytes } = json ?? {};
  const changes = json === undefined ? '' : runChanges(json);
  return {
    ...(command !== undefined && { command }),
    ...(changes !== '' && { changes }),
    owner: ownerOfThisProcess(),
    ...(sendsBytes !== undefined && { sendsBytes }),
    ...(sharesBytes !== undefined && { sharesBytes }),
  };
}

function portsOf(planned: RunnablePlan, context: ApplyContext, runId: string): Ports<Action, Gate> {
  const { fleet, clock, onProgress, onWarning, signal: softSignal, hardSignal = softSignal } = context;
  const { controlPlanes, expected, snapshot } = planned;
  const pollClock = clock && pollClockOf(clock);
  const reader = new ClusterReader(fleet, controlPlanes, snapshot, pollClock);
  const exchange = new FileExchange({
    runId,
    neighbours: new Map(expected?.nodes.map(({ name, address, zone }) => [toHostId(name), { address, zone }])),
    wanted: new Map([...wantedFiles(planned.plan)].map(([file, { hostIds }]) => [file, hostIds])),
    packing: packingOf(context, hardSignal),
    onWarning,
  });
  const dependants = countDependants(planned.plan.steps);
  const upcoming = upcomingFiles(planned.plan);
  const pools = new StepPools(controlPlanes, planned.plan.steps);
  let locked: FleetLock | undefined;
  return {
    pick: (pool, signal, busy, onWaiting) => reader.pick(signal, busy, { among: pools.hostsOf(pool), onWaiting }),
    hostsOf: (pool) => pools.hostsOf(pool),
    run: (hostId, step, run) => {
      const host = fleet.get(hostId);
      if (host === undefined) throw new AppError('internal', `${hostId} is not in the fleet`);
      pools.noteStart(step);
      return runStepOn(
        hostId,
        step,
        {
          host,
          texts: planned.plan.texts,
          artifacts: planned.artifacts,
          ownFiles: planned.ownFiles,
          exchange,
          priority: dependants.get(step.id) ?? 0,
          upcoming: upcoming.get(step.id) ?? [],
          cluster: expected?.name,
        },
        { ...run, fence: locked?.fenceOf(hostId) ?? run.fence },
      );
    },
    onlyWaits: ({ actions }) => endsWithRun(actions),
    explain: explainFailures({ fleet, controlPlanes: () => reader.controlPlanes, cluster: planned.desiredCluster }),
    judge: (gate, signal) =>
      judgeGate(gate, { fleet, expected, reader, groups: planned.desiredCluster?.rollout }, signal),
    lock: async (hostIds, signal) => {
      const reachable = new Set(knownHosts(planned.snapshot).map(([hostId]) => hostId));
      const wanted = new Set<HostId>([...hostIds, ...reader.controlPlanes].filter((hostId) => reachable.has(hostId)));
      locked = await lockFleet(
        {
          fleet,
          hostIds: [...wanted],
          runId,
          seen: seenTokens(planned),
          ...(onProgress !== undefined && { onWaiting: onProgress }),
          ...(pollClock !== undefined && { clock: pollClock }),
        },
        signal,
      );
      return locked;
    },
  };
}

/** Token of the last lock on each host that reports one. */
function seenTokens({ snapshot }: RunnablePlan): ReadonlyMap<HostId, number> {
  return new Map(
    knownHosts(snapshot).flatMap(([hostId, { lock }]) => (lock === undefined ? [] : [[hostId, lock.token] as const])),
  );
}

/** If several exit codes apply, the first of these wins. */
const PRECEDENCE = [exitCodes.locked, exitCodes.refused, exitCodes.unreachable, exitCodes.failedResumable];

function exitCodeOf(result: RunResult, { refused }: RunnablePlan): number {
  if (result.result === 'cancelled') return exitCodes.interrupted;
  const failures = [
    ...result.failed.map(({ error }) => error.exitCode),
    ...(result.error === undefined ? [] : [result.error.exitCode]),
  ];
  const codes = new Set<number>([...failures, ...(refused.length === 0 ? [] : [exitCodes.unreachable])]);
  return (
    PRECEDENCE.find((code) => codes.has(code)) ??
    (result.result === 'succeeded' ? exitCodes.ok : exitCodes.failedResumable)
  );
}

export function trafficOf(fleet: Fleet): readonly HostTraffic[] {
  return [...fleet].map(([hostId, host]) => ({ host: hostId, ...host.traffic() }));
}

const SHOWN = 3;
/** The list of runs reads only the start of each journal. */
const MOST_CHARACTERS = 200;

const VERBS = {
  joins: ['joins', 'join'],
  leaves: ['leaves', 'leave'],
  rejoins: ['joins again', 'join again'],
} as const;

/** What a run changes, in a few words. It names keys, and never their values. */
function runChanges({ changes = [], settings = [], addons = [], steps }: PlanJson): string {
  const ofNodes = Object.entries(VERBS).flatMap(([kind, [one, several]]) => {
    const names = changes.flatMap((each) => (each.change === kind && 'node' in each ? [each.node] : []));
    return names.length === 0 ? [] : [`${nameRanges(names)} ${names.length === 1 ? one : several}`];
  });
  const named = [
    ...ofNodes,
    ...changes.flatMap((change) => (change.change === 'version' ? [`Kubernetes ${change.to}`] : [])),
    ...settings.map(({ key }) => key),
    ...addons.map(({ operation, name }) => `${operation} ${name}`),
  ];
  const titles = steps.filter(({ actions }) => actions.some(({ role }) => role === 'goal')).map(({ title }) => title);
  const all = [...new Set(named.length > 0 ? named : titles)];
  const more = all.length > SHOWN ? `; and ${all.length - SHOWN} more` : '';
  return all.slice(0, SHOWN).join('; ').slice(0, MOST_CHARACTERS) + more;
}
