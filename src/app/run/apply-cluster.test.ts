import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { RunEvent } from '../../engine/events.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { bareHost } from '../../facts/bare-host.ts';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { applyCluster, type ApplyOutcome } from './apply-cluster.ts';
import { readJournal } from '../journal/journal-file.ts';
import { runnableFor, type RunnablePlan } from '../plans/runnable-plan.ts';
import { demoCluster } from '../testing/demo-cluster.ts';
import { LockableHost } from '../testing/lockable-host.ts';

const HOST_ID = toHostId('cp-1');
let state: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'apply-'));
  vi.stubEnv('XDG_STATE_HOME', state);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true });
});

const removal: DeployPlan['steps'][number]['actions'][number] = {
  role: 'goal',
  action: { kind: 'absent', path: '/etc/x', because: 'a test', secret: false },
};
const plan: DeployPlan = {
  desired: 'd',
  basis: [],
  texts: {},
  steps: [
    {
      id: 'cp-1/prepare',
      title: 'prepare the machine',
      why: 'not yet',
      on: { hostId: HOST_ID },
      needs: [],
      provides: [],
      gates: [],
      actions: [removal],
    },
  ],
};

/** A plan for one machine, made with the current state of the machine's lock. */
function planFor(machine: LockableHost): RunnablePlan {
  const { holder, isHeld } = machine;
  const facts = { ...bareHost(HOST_ID, []), lock: holder && { ...holder, isHeld } };
  const snapshot = { hosts: { [HOST_ID]: known(facts) }, cluster: unknown('none') };
  return {
    ...runnableFor(demoCluster, snapshot),
    plan,
    refused: [],
    snapshot,
    artifacts: new Map(),
  } as unknown as RunnablePlan;
}

/** A machine on which every script succeeds, with the scripts that it ran. */
function machineWithRuns(): {
  readonly machine: LockableHost;
  readonly ran: string[];
  readonly apply: (planned: RunnablePlan, warnings?: string[]) => Promise<ApplyOutcome>;
} {
  const machine = new LockableHost('cp-1').heldBy({ token: 4 }, false);
  const ran: string[] = [];
  const host = {
    ...machine.host(),
    run: async function* ({ stepId }: { readonly stepId: string }) {
      ran.push(stepId);
      yield await Promise.resolve({ type: 'exited' as const, exitCode: 0 });
    },
  };
  const apply = (planned: RunnablePlan, warnings: string[] = []): Promise<ApplyOutcome> =>
    applyCluster(planned, {
      fleet: new Map([[HOST_ID, host]]),
      command: 'apply',
      signal: new AbortController().signal,
      emit: () => undefined,
      onWarning: (line) => warnings.push(line),
    });
  return { machine, ran, apply };
}

it('carries a plan out and records it', async () => {
  const { machine, ran, apply } = machineWithRuns();
  const outcome = await apply(planFor(machine));
  expect(outcome).toMatchObject({ result: 'succeeded', exitCode: 0, stepsRun: 1 });
  expect(ran).toEqual(['cp-1/prepare']);
  expect(readJournal(outcome.journal ?? '').events[0]).toMatchObject({ type: 'run.started', command: 'apply' });
  expect(readJournal(outcome.journal ?? '').events.map(({ type }: RunEvent) => type)).toEqual([
    'run.started',
    'step.started',
    'step.finished',
    'run.finished',
  ]);
});

it('gives a gate as many times longer as the user asks for', async () => {
  vi.stubEnv('KUBEWRIGHT_TIMEOUT_FACTOR', '3');
  const [machine, clock] = [new LockableHost('cp-1').heldBy({ token: 4 }, false), new VirtualClock()];
  const gates = [{ gate: 'api-served-without', node: 'cp-1', others: [], deadlineMs: 10_000 }] as const;
  const planned = { ...planFor(machine), plan: { ...plan, steps: plan.steps.map((step) => ({ ...step, gates })) } };
  const context = {
    fleet: new Map([[HOST_ID, machine.host()]]),
    signal: new AbortController().signal,
    emit: () => undefined,
    onWarning: () => undefined,
    clock,
  };
  const { failed } = await clock.drive(applyCluster(planned, context));
  expect(failed).toMatchObject([
    { error: { code: 'gate-closed', message: expect.stringContaining('(waited 30 s)') as string } },
  ]);
});

it('of two plans made at the same time the second is refused and changes nothing', async () => {
  const { machine, ran, apply } = machineWithRuns();
  const [first, second] = [planFor(machine), planFor(machine)];
  await apply(first);
  const holder = machine.holder;
  await expect(apply(second)).rejects.toMatchObject({ code: 'refused', exitCode: 5 });
  expect(ran).toEqual(['cp-1/prepare']);
  expect({ holder: machine.holder, isHeld: machine.isHeld }).toEqual({ holder, isHeld: false });
  expect((await apply(planFor(machine))).exitCode).toBe(0);
});

it('goes on without a journal, and says so once', async () => {
  const { machine, ran, apply } = machineWithRuns();
  writeFileSync(join(state, 'kubewright'), 'no directory');
  const warnings: string[] = [];
  expect(await apply(planFor(machine), warnings)).toMatchObject({ exitCode: 0, journal: undefined });
  expect(ran).toEqual(['cp-1/prepare']);
  expect(warnings).toEqual([expect.stringContaining('cannot be written')]);
});
