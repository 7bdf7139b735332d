import { describe, expect, it } from 'vitest';
import type { PlannedRepair, RepairRequest } from '../run/repair-cluster.ts';
import { planJson } from '../../../contract/plan.ts';
import { reportJson, type ReportJson } from '../../../contract/report.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld, twoSteps } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerb, FakeVerbs } from '../../../app/testing/fake-verbs.ts';

const finding = {
  code: 'shared-advertise-address',
  severity: 'error' as const,
  title: 't',
  evidence: ['e'],
  why: 'w',
  fix: 'f',
};

interface World {
  readonly steps?: typeof twoSteps;
  readonly refused?: PlannedRepair['refused'];
  /** Findings of the audit after the run. */
  readonly left?: ReportJson;
}

function repairing({ steps = twoSteps, refused = [], left = reportJson([], []) }: World = {}): {
  readonly verbs: FakeVerbs;
  readonly log: unknown[];
} {
  const log: unknown[] = [];
  const world = plannedWorld({ steps });
  const planned = {
    report: reportJson([finding], []),
    byHand: [
      { code: 'etcd-even-members', steps: ['add a member'] },
      ...['cp-2', 'cp-3'].map((node) => ({ code: 'manifest-not-running', node, steps: ['read the log'] })),
    ],
    json: planJson({ cluster: 'demo', desired: 'd', basis: [], steps, texts: {} }),
    refused,
    fleet: new Map(),
    snapshot: { cluster: { state: 'unknown' } },
  } as unknown as PlannedRepair;
  const auditRepair: FakeVerb<'auditRepair'> = async () => ({
    planClusterRepair: async ({ only, purpose }: RepairRequest) => {
      log.push(['plan', only, purpose.kind === 'run']);
      return planned;
    },
  });
  const audit: FakeVerb<'audit'> = async () => ({
    auditCluster: async ({ only }) => {
      log.push(['audit', only]);
      return left;
    },
    explainRule: () => undefined,
    ruleCodes: () => [finding.code],
    openNamedHosts: () => ({
      reach: { given: [], more: () => [] },
      [Symbol.asyncDispose]: async () => void log.push('closed'),
    }),
    openAuditCluster: () => {
      throw new Error('no file was given');
    },
  });
  const apply: FakeVerb<'apply'> = async () => {
    log.push('apply');
    const verb = await world.verbs.apply?.();
    if (verb === undefined) throw new Error('nobody applies');
    return verb;
  };
  return { verbs: { ...world.verbs, audit, auditRepair, apply }, log };
}

const run = (world: ReturnType<typeof repairing>, ...words: readonly string[]) =>
  runOnBench(['audit', '--fix', '--host', 'root@10.0.0.11', ...words], { verbs: world.verbs });

describe('audit --fix', () => {
  it('with --dry-run shows findings, handwork and plan, and changes nothing', async () => {
    const world = repairing();
    const { stdout, exitCode } = await run(world, '--dry-run');
    expect(exitCode).toBe(0);
    for (const part of [
      'error  shared-advertise-address',
      'manual steps\n  etcd-even-members: add a member',
      '1. prepare the machine',
    ])
      expect(stdout).toContain(part);
    expect(world.log).toEqual([['plan', [], false], 'closed']);
  });

  it('names equal manual steps once, with their nodes', async () => {
    const { stdout } = await run(repairing(), '--dry-run');
    expect(stdout.match(/^.*read the log$/gm)).toEqual(['  manifest-not-running on cp-2, cp-3: read the log']);
  });

  it('without steps says everything once, and adds the notices', async () => {
    const notice = { ...finding, code: 'join-file-left', severity: 'notice' as const };
    const { stdout, exitCode } = await run(repairing({ steps: [], left: reportJson([finding, notice], []) }));
    expect(stdout.match(/^(nothing to do|findings after|(error|notice) {2}\S+)/gm)).toEqual([
      'error  shared-advertise-address',
      'nothing to do',
      'notice  join-file-left',
    ]);
    expect(exitCode).toBe(7);
  });

  it('with --dry-run -o json gives the plan', async () => {
    const { stdout } = await run(repairing(), '--dry-run', '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject({ kind: 'Plan', cluster: 'demo' });
  });

  it('with --yes carries it out, then looks again: what is left decides the exit code', async () => {
    const world = repairing({ left: reportJson([finding], []) });
    const { stdout, exitCode } = await run(world, '--yes', '--only', finding.code);
    expect(exitCode).toBe(7);
    expect(world.log).toEqual([['plan', [finding.code], true], 'apply', ['audit', [finding.code]], 'closed']);
    expect(stdout).toContain('findings after the repair:');
    expect((await run(repairing(), '--yes')).exitCode).toBe(0);
  });

  it('takes no place of another run where nothing is to be changed, or nobody can answer', async () => {
    for (const words of [['--dry-run', '--yes'], []]) {
      const world = repairing();
      expect(await run(world, '--end-run', 'r9', ...words)).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining('--end-run ends another run') as string,
      });
      expect(world.log).toEqual(['closed']);
    }
  });

  it('proposes the command for the same machines and findings', async () => {
    const { stderr } = await run(repairing(), '--only', finding.code, '--sudo-password-env', 'PW');
    expect(stderr).toContain(
      `look at kubewright audit --fix --host root@10.0.0.11 --only ${finding.code} --sudo-password-env PW --dry-run`,
    );
  });

  it('repeats --allow in that command', async () => {
    const { stderr } = await run(repairing(), '--allow', 'pod-loss=w-1');
    expect(stderr).toMatch(/look at kubewright audit --fix --host root@10.0.0.11 --allow pod-loss=w-1 --dry-run/);
  });

  it('asks nobody where nobody can answer: it says how to go on, and changes nothing', async () => {
    const world = repairing();
    expect(await run(world)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--dry-run') as string });
    expect(world.log).not.toContain('apply');
  });

  it('says what is left out, and that decides the exit code of what is shown', async () => {
    const { stderr, exitCode } = await run(
      repairing({
        refused: [{ id: 'cp-2/kube-apiserver', hostId: undefined, why: 'the machine could not be checked' }],
      }),
      '--dry-run',
    );
    expect(stderr).toContain('skipped cp-2/kube-apiserver: the machine could not be checked');
    expect(exitCode).toBe(4);
  });

  it('knows the codes of findings', async () =>
    expect(await run(repairing(), '--only', 'nope')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(finding.code) as string,
    }));

  it.each(['--dry-run', '--yes', '--only=x', '--end-run=x'])('is what %s belongs to', async (flag) => {
    const { verbs } = repairing();
    expect(await runOnBench(['audit', '--host', 'root@10.0.0.11', flag], { verbs })).toMatchObject({ exitCode: 2 });
  });
});
