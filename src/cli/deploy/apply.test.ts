import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ApplyContext } from '../../app/run/apply-cluster.ts';
import { readReviewedPlan } from '../../app/files/reviewed-plan.ts';
import { eventSchema } from '../../contract/event.ts';
import type { PlanStepJson } from '../../contract/plan.ts';
import type { FindingJson } from '../../contract/report.ts';
import type { Interruption } from '../context.ts';
import { runOnBench, undisturbed } from '../testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../testing/planned-cluster.ts';

type Emitted = Parameters<ApplyContext['emit']>[0];
type Body<T> = T extends unknown ? Omit<T, 'seq' | 'time'> : never;

const prepare = { step: 'cp-1/prepare', title: 'prepare the machine' };

function emitAll({ emit }: ApplyContext, ...bodies: readonly Body<Emitted>[]): void {
  bodies.forEach((body, index) => emit({ seq: index + 1, time: '2026-01-01T00:00:00.000Z', ...body }));
}

/** The duration differs between runs. */
const timeless = (text: string): string => text.replace(/Total time: [\d.]+s/, 'Total time: TIME');

const wholeRun = async (context: ApplyContext) => {
  emitAll(
    context,
    { type: 'run.started', steps: 2 },
    { type: 'step.started', ...prepare },
    { type: 'step.finished', ...prepare, durationMs: 900 },
    { type: 'run.finished', result: 'succeeded', stepsRun: 2, durationMs: 61_000 },
  );
  return {};
};

it('shows the plan in short, what happens, what it took and what to do next', async () => {
  const { verbs, calls } = plannedWorld({ carryOut: wholeRun });
  const { exitCode, stdout, stderr } = await runOnBench(['apply', '--yes', '-f', 'prod.yaml'], { verbs });
  expect({ exitCode, stderr, calls }).toEqual({
    exitCode: 0,
    stderr: '',
    calls: ['read prod.yaml', 'open', 'plan', 'apply', 'verify', 'close'],
  });
  expect(timeless(stdout)).toMatchInlineSnapshot(`
    "cluster demo: 2 steps on 1 node
      cp-1  prepare the machine; create the cluster
    started prepare the machine
    done    prepare the machine  0.9s
    started verify the cluster
    done    verify the cluster  0.0s
    succeeded: 2 steps in 1m 01s
    done: the cluster matches the cluster file. Total time: TIME
    journal: /journals/1.jsonl

    next:
      kubewright kubeconfig -f prod.yaml --out kubeconfig
      kubectl --kubeconfig kubeconfig get nodes
    "
  `);
});

it('says that there is nothing to do, and asks nothing then', async () => {
  const { verbs } = plannedWorld({ steps: [] });
  const { exitCode, stdout, asked } = await runOnBench(['apply'], { verbs });
  expect({ exitCode, asked }).toEqual({ exitCode: 0, asked: [] });
  expect(timeless(stdout)).toMatchInlineSnapshot(`
    "nothing to do: the cluster matches the cluster file. Total time: TIME

    next:
      kubewright verify
    "
  `);
});

const finding: FindingJson = {
  code: 'node-ready',
  severity: 'error',
  node: 'cp-1',
  title: 'the node is not Ready',
  evidence: [],
  why: 'it takes no pods',
  fix: 'look at it',
};

it('ends with what the checks have found, in words, as JSON and as exit code', async () => {
  const world = () => plannedWorld({ carryOut: wholeRun, found: [finding] });
  const { exitCode, stdout } = await runOnBench(['apply', '--yes'], { verbs: world().verbs });
  expect(exitCode).toBe(7);
  expect(stdout).toContain('error  node-ready  cp-1\n  the node is not Ready');
  expect(stdout).toContain('next: fix the problems above, then run kubewright verify\n');
  const json = await runOnBench(['apply', '--yes', '-o', 'json'], { verbs: world().verbs });
  expect(json.exitCode).toBe(7);
  expect(eventSchema.parse(JSON.parse(json.stdout.trimEnd().split('\n').at(-1)!))).toMatchObject({
    type: 'run.finished',
    result: 'succeeded',
    verification: { ok: false, findings: [finding] },
  });
});

it.each([
  ['without a change', { steps: [] }, []],
  ['that is told not to be checked', {}, ['--no-verify']],
  ['that failed', { carryOut: async () => ({ result: 'failed', exitCode: 6 }) as const }, []],
  [
    'that joins nodes to a cluster whose network plugin a person installs',
    {
      plugin: 'none',
      steps: [{ ...twoSteps[0]!, actions: [{ kind: 'kubeadm-init', role: 'goal', title: 'kubeadm init' }] }],
    },
    [],
  ],
] as const)('does not check the cluster after a run %s', async (_what, world, words) => {
  const { verbs, calls } = plannedWorld(world);
  await runOnBench(['apply', '--yes', ...words], { verbs });
  expect(calls).toContain('apply');
  expect(calls).not.toContain('verify');
});

it.each([
  ['with --no-verify', true, {}, ['--no-verify']],
  ['with --no-verify and without a change', false, { steps: [] }, ['--no-verify']],
  ['that is checked', false, {}, []],
] as const)('a run %s says that it has not checked the cluster: %s', async (_what, isSaid, world, words) => {
  const { exitCode, stdout } = await runOnBench(['apply', '--yes', ...words], { verbs: plannedWorld(world).verbs });
  expect([exitCode, stdout.includes('notice: not checked: the health of the cluster')]).toEqual([0, isSaid]);
});

it('shows the traffic of each machine with --stats, before the next command', async () => {
  const { stdout } = await runOnBench(['apply', '--yes', '--stats'], { verbs: plannedWorld().verbs });
  expect(stdout).toContain('\n\nHOST  ROUND TRIPS  SENT    RECEIVED\ncp-1  3            1.2 MB  5.6 kB\n\nnext:\n');
});

const notReady = {
  code: 'node-ready',
  severity: 'error',
  node: 'cp-1',
  title: 'the node is not Ready',
  evidence: [],
  why: 'it takes no pods',
  fix: 'look at it',
} as const;

it.each([
  [
    'not done: see the problems above',
    { carryOut: async () => ({ result: 'failed', exitCode: 6 }) as const },
    'Then continue with kubewright apply',
  ],
  [
    'not done: the run was stopped',
    { carryOut: async () => ({ result: 'cancelled', exitCode: 130 }) as const },
    'to continue, run kubewright apply',
  ],
  [
    'not verified: all steps succeeded, but the checks did not pass',
    { found: [notReady] },
    'then run kubewright verify',
  ],
] as const)('ends with "%s" and the next command', async (result, world, next) => {
  const { stdout } = await runOnBench(['apply', '--yes'], { verbs: plannedWorld(world).verbs });
  expect(stdout).toMatch(new RegExp(`\n${result}\\. Total time: .*\njournal: .*\n\nnext: .*${next}\n$`));
});

it('needs --yes where nobody can answer', async () => {
  const { verbs, calls } = plannedWorld();
  const { exitCode, stderr } = await runOnBench(['apply'], { verbs });
  expect({ exitCode, calls }).toEqual({ exitCode: 2, calls: ['read default', 'open', 'plan', 'close'] });
  expect(stderr).toMatchInlineSnapshot(`
    "error: apply needs your confirmation before it changes machines, and cannot ask for it here [usage]
    next: look at kubewright plan, then run apply with --yes
    "
  `);
});

it.each([
  [true, 0, true],
  [false, 130, false],
])('asks on a terminal: %s', async (agrees, code, isApplied) => {
  const { verbs, calls } = plannedWorld();
  const { exitCode, asked, stdout } = await runOnBench(['apply'], { verbs, agrees, isTerminal: true });
  expect({ exitCode, asked }).toEqual({ exitCode: code, asked: ['Run this plan?'] });
  expect(calls.includes('apply')).toBe(isApplied);
  expect(stdout.includes('nothing was changed')).toBe(!isApplied);
});

it('does not ask in the midst of JSON', async () => {
  const { verbs } = plannedWorld();
  expect(await runOnBench(['apply', '-o', 'json'], { verbs, isTerminal: true })).toMatchObject({
    exitCode: 2,
    asked: [],
  });
});

it('writes one event per line as JSON, and nothing else', async () => {
  const { verbs } = plannedWorld({ carryOut: wholeRun });
  const { stdout } = await runOnBench(['apply', '--yes', '-o', 'json'], { verbs });
  const events = stdout
    .trimEnd()
    .split('\n')
    .map((line) => eventSchema.parse(JSON.parse(line)));
  expect(events.map(({ type }) => type)).toEqual(['run.started', 'step.started', 'step.finished', 'run.finished']);
});

it('gives the exit code of the run, and says what to do', async () => {
  const { verbs } = plannedWorld({ carryOut: async () => ({ result: 'failed', exitCode: 6 }) });
  const { exitCode, stdout } = await runOnBench(['apply', '--yes'], { verbs });
  expect(exitCode).toBe(6);
  expect(stdout).toContain('next: fix the problems above. Then continue with kubewright apply');
});

it('proposes the same command again, in words that a shell takes', async () => {
  const { verbs } = plannedWorld({ carryOut: async () => ({ result: 'failed', exitCode: 6 }) });
  const { stdout } = await runOnBench(
    ['apply', '--yes', '-f', 'my cluster.yaml', '--source', 'bundle:/a b', '--allow', 'swap-on=w-1,os-untried'],
    { verbs },
  );
  expect(stdout).toContain(
    "kubewright apply -f 'my cluster.yaml' --source 'bundle:/a b' --allow swap-on=w-1 --allow os-untried\n",
  );
});

it('names the steps that are left out', async () => {
  const { verbs } = plannedWorld({
    refused: [{ id: 'w-1/join', why: 'w-1 was not reached' }],
    warnings: ['cluster.yaml:3:1: two control planes'],
  });
  const { stderr } = await runOnBench(['apply', '--yes'], { verbs });
  expect(stderr).toBe('cluster.yaml:3:1: two control planes\nskipped w-1/join: w-1 was not reached\n');
});

it.each([
  ['text', 'stdout'],
  ['json', 'stderr'],
] as const)('passes a warning of the run on as a line beside the events: %s', async (format, stream) => {
  const { verbs } = plannedWorld({
    carryOut: async ({ onWarning }) => {
      onWarning('the journal cannot be written');
      return {};
    },
  });
  const run = await runOnBench(['apply', '--yes', '-o', format], { verbs });
  expect(run).toMatchObject({ exitCode: 0, [stream]: expect.stringContaining('the journal cannot be written\n') });
});

it('says what a stop waits for, and ends with the code of the signal', async () => {
  const soft = new AbortController();
  const hard = new AbortController();
  const interruption: Interruption = {
    ...undisturbed,
    signal: soft.signal,
    hardSignal: hard.signal,
    exitCode: () => 143,
  };
  const { verbs } = plannedWorld({
    carryOut: async (context) => {
      emitAll(context, { type: 'run.started', steps: 2 }, { type: 'step.started', ...prepare });
      soft.abort();
      hard.abort();
      return { result: 'cancelled', exitCode: 130 };
    },
  });
  const { exitCode, stdout } = await runOnBench(['apply', '--yes'], { verbs, interruption });
  expect(exitCode).toBe(143);
  expect(stdout).toContain(
    'stopping: waiting for prepare the machine. To end kubewright now, press Ctrl-C again: ' +
      'running steps finish on their nodes\nended: running steps finish on their nodes',
  );
  expect(stdout).toContain('next: to continue, run kubewright apply');
});

it('runs only a plan that was reviewed, if one is named', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kubewright-reviewed-'));
  const path = join(directory, 'plan.json');
  const reviewedPlan = async () => ({ readReviewedPlan });
  const applied = async (steps: readonly PlanStepJson[]) => {
    const { verbs, calls } = plannedWorld({ steps });
    const { exitCode, stderr } = await runOnBench(['apply', '--yes', '--plan', path], {
      verbs: { ...verbs, reviewedPlan },
    });
    return { exitCode, stderr, isApplied: calls.includes('apply') };
  };
  expect(await applied(twoSteps)).toMatchObject({
    exitCode: 2,
    isApplied: false,
    stderr: expect.stringContaining('plan.json cannot be read'),
  });
  const { stdout } = await runOnBench(['plan', '-o', 'json'], { verbs: plannedWorld().verbs });
  writeFileSync(path, stdout);
  expect(await applied(twoSteps)).toEqual({ exitCode: 0, isApplied: true, stderr: '' });
  expect(
    await applied([
      ...twoSteps,
      {
        ...twoSteps[0]!,
        id: 'cp-1/more',
        title: 'do more',
        actions: [{ kind: 'file', role: 'goal', title: 'write a file' }],
      },
    ]),
  ).toMatchObject({
    exitCode: 5,
    isApplied: false,
    stderr: expect.stringContaining('not reviewed: cp-1/more: do more'),
  });
  rmSync(directory, { recursive: true });
});
