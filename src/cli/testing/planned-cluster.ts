import type { Consent } from '../../app/consents/consents.ts';
import type { ApplyContext, ApplyOutcome } from '../../app/run/apply-cluster.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import { planJson, type PlanJson, type PlanStepJson } from '../../contract/plan.ts';
import { reportJson, type FindingJson } from '../../contract/report.ts';
import type { FakeVerbs } from '../../app/testing/fake-verbs.ts';

const step = (hostId: string, title: string) => ({
  id: `${hostId}/${title.replaceAll(' ', '-')}`,
  on: { lane: hostId },
  title,
  why: 'not yet',
  needs: [],
  effect: {},
  actions: [],
});

export const twoSteps = [step('cp-1', 'prepare the machine'), step('cp-1', 'create the cluster')];

export interface PlannedWorld {
  readonly steps?: readonly PlanStepJson[];
  readonly texts?: PlanJson['texts'];
  readonly refused?: readonly { readonly id: string; readonly hostId?: string; readonly why: string }[];
  readonly warnings?: readonly string[];
  readonly consentsNeeded?: readonly Consent[];
  readonly newLock?: PlannedCluster['newLock'];
  readonly plugin?: 'flannel' | 'none';
  /** Findings of the checks after the run. */
  readonly found?: readonly FindingJson[];
  readonly carryOut?: (context: ApplyContext) => Promise<Partial<ApplyOutcome>>;
}

export interface WorldLog {
  /** The verbs that were called, in order. */
  readonly calls: string[];
  readonly verbs: FakeVerbs;
}

/** Fake verbs that plan these steps for a cluster of one machine. `carryOut` decides how the run ends. */
export function plannedWorld({
  steps = twoSteps,
  texts = {},
  refused = [],
  warnings = [],
  consentsNeeded = [],
  newLock,
  plugin = 'flannel',
  found = [],
  carryOut = async () => ({}),
}: PlannedWorld = {}): WorldLog {
  const calls: string[] = [];
  const loaded = loadedCluster(plugin, warnings);
  const json = planJson({ cluster: 'demo', desired: 'd', basis: [], steps, texts });
  const verbs: FakeVerbs = {
    clusterFile: async () => ({
      readClusterFile: async (path, _signal, options) => {
        recordEdits(loaded, path, options?.edits ?? []);
        return called(`read ${path ?? 'default'}`, loaded);
      },
    }),
    editedFile: async () => ({ saveEditedFile: async ({ path }) => called(`save ${path}`, undefined) }),
    openFleet: async () => ({
      openFleet: () =>
        called('open', {
          fleet: new Map(),
          reach: () => new Map(),
          [Symbol.asyncDispose]: async () => called('close', undefined),
        }),
    }),
    plan: async () => ({
      planCluster: async () =>
        called('plan', {
          loaded,
          json,
          refused,
          newLock,
          consentsNeeded,
          snapshot: { hosts: {}, cluster: { state: 'unknown', why: 'nobody was asked' } },
        } as unknown as PlannedCluster),
    }),
    verifyApplied: async () => ({
      verifyApplied: async () =>
        called('verify', { report: reportJson(found, []), exitCode: found.length === 0 ? 0 : 7 }),
    }),
    apply: async () => ({
      applyCluster: async (_planned, context) => ({
        ...finished(steps.length),
        ...(await called('apply', carryOut(context))),
      }),
    }),
  };
  const called = <T>(what: string, value: T): T => {
    calls.push(what);
    return value;
  };
  return { calls, verbs };
}

function finished(stepsRun: number): ApplyOutcome {
  const traffic = [{ host: 'cp-1', roundTrips: 3, bytesSent: 1_234_000, bytesReceived: 5600 }];
  return {
    result: 'succeeded',
    stepsRun,
    failed: [],
    skipped: [],
    durationMs: 61_000,
    exitCode: 0,
    traffic,
    journal: stepsRun === 0 ? undefined : '/journals/1.jsonl',
  };
}

function recordEdits(loaded: LoadedCluster, path: string | undefined, edits: readonly unknown[]): void {
  if (edits.length > 0)
    Object.assign(loaded, {
      path: path ?? 'cluster.yaml',
      edited: {
        before: 'nodes:\n',
        after: `nodes:\n${edits.map((edit) => `${JSON.stringify(edit)}\n`).join('')}`,
      },
    });
}

function loadedCluster(plugin: string, warnings: PlannedWorld['warnings']): LoadedCluster {
  return {
    cluster: {
      nodes: [{ name: 'cp-1', address: { openFor: () => '10.0.0.11' } }],
      wide: { network: { plugin }, endpoint: { port: 7443 }, addons: {} },
    },
    warnings,
  } as unknown as LoadedCluster;
}
