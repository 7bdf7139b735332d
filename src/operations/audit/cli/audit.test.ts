import { describe, expect, it } from 'vitest';
import type { NamedHost, OpenAudit } from '../../../app/fleet/open-named-hosts.ts';
import { parseNamedHost } from '../../../app/fleet/parse-named-host.ts';
import type { FakeVerb, FakeVerbs } from '../../../app/testing/fake-verbs.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld } from '../../../cli/testing/planned-cluster.ts';
import {
  reportJson,
  ruleJson,
  ruleSchema,
  withNext,
  type ReportJson,
  type ReportSeverity,
} from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { reportOf } from '../run/audit-cluster.ts';

const [FOLDER, FILE] = [import.meta.dirname, import.meta.filename];
const finding = (severity: ReportSeverity) => ({
  code: 'x',
  severity,
  title: 't',
  evidence: ['e'],
  why: 'w',
  fix: 'f',
});
const rule = ruleJson({
  code: 'shared-advertise-address',
  severity: 'error',
  grades: 'g',
  title: 't',
  why: 'w',
  fix: 'f',
  isRepaired: true,
});

function auditing(report: ReportJson): { readonly verbs: FakeVerbs; readonly opened: unknown[] } {
  const opened: unknown[] = [];
  const open: OpenAudit = {
    reach: { given: [], more: () => [] },
    [Symbol.asyncDispose]: async () => void opened.push('closed'),
  };
  const audit: FakeVerb<'audit'> = async () => ({
    auditCluster: async ({ onProgress }) => {
      onProgress?.('looking');
      return report;
    },
    explainRule: (code) => (code === rule.code ? rule : undefined),
    ruleCodes: () => [rule.code],
    openNamedHosts: (hosts: readonly NamedHost[], access) => {
      opened.push(hosts, access);
      return open;
    },
    openAuditCluster: ({ nodes }) => {
      opened.push(nodes[0]?.name);
      return open;
    },
  });
  return { verbs: { ...plannedWorld().verbs, audit }, opened };
}

describe('audit', () => {
  it('advises --fix for a finding that it can repair', async () => {
    const { verbs } = auditing(reportJson([{ ...finding('error'), repair: { kind: 'any' } }], []));
    const { stdout } = await runOnBench(['audit', '--host', 'root@10.0.0.1'], { verbs });
    expect(stdout).toContain('next: kubewright audit --fix --host root@10.0.0.1\n');
  });

  it.each([
    ['audit', reportJson([], []), 0],
    ['audit', reportJson([], [{ what: 'w-1', why: 'no answer' }]), 4],
    ['audit', reportJson([finding('warning')], []), 0],
    ['audit', reportJson([finding('error')], [{ what: 'w-1', why: 'no answer' }]), 4],
    ['audit', reportJson([finding('error')], []), 7],
    ['audit --fail-on warning', reportJson([finding('warning')], []), 7],
    ['audit --fail-on notice', reportJson([finding('notice')], []), 7],
  ])('%s of %j exits with %d', async (line, report, exitCode) => {
    const { verbs } = auditing(report);
    const run = await runOnBench([...line.split(' '), '-o', 'json'], { verbs });
    expect(run.exitCode).toBe(exitCode);
    expect(JSON.parse(run.stdout)).toEqual({ ...withNext(report), ok: exitCode === 0 });
    expect(run.stderr).toBe('looking\n');
  });

  it('goes out from the hosts that are named, without a cluster file', async () => {
    const { verbs, opened } = auditing(reportJson([], []));
    await runOnBench(
      [
        'audit',
        '--host',
        'root@10.0.0.11,ops@cp-2',
        '--host',
        '[fd00::1]',
        '--identity-file',
        FILE,
        '--known-hosts',
        FILE,
      ],
      { verbs },
    );
    const hosts = [
      { user: 'root', address: '10.0.0.11' },
      { user: 'ops', address: 'cp-2' },
      { user: 'root', address: 'fd00::1' },
    ];
    expect(opened).toEqual([hosts, { identityFile: FILE, knownHostsFile: FILE }, 'closed']);
  });

  it.each([
    ['--known-hosts', '/nowhere/hosts', 'no such file or directory'],
    ['--known-hosts', FOLDER, 'it is a directory'],
    ['--identity-file', '/nowhere/key', 'no such file or directory'],
  ])('names %s %s that cannot be read, and dials nobody', async (flag, path, why) => {
    const { verbs, opened } = auditing(reportJson([], []));
    const { exitCode, stderr, asked } = await runOnBench(
      ['audit', '--host', 'ops@10.88.2.11', '--ask-sudo-password', flag, path],
      { verbs, isTerminal: true },
    );
    expect({ exitCode, asked, opened }).toEqual({ exitCode: 2, asked: [], opened: [] });
    expect(stderr).toContain(
      `error: ${flag} ${path} cannot be read: ${why}. kubewright did not connect to any machine [local-file]\n`,
    );
  });

  it('goes out from the cluster file otherwise', async () => {
    const { verbs, opened } = auditing(reportJson([], []));
    await runOnBench(['audit', '-f', 'demo.yaml'], { verbs });
    expect(opened).toEqual(['cp-1', 'closed']);
  });

  it('says that it can do without one where there is none', async () => {
    const { verbs } = auditing(reportJson([], []));
    const readClusterFile = (): never => {
      throw new AppError('cluster-file-missing', 'cluster file cluster.yaml does not exist');
    };
    const { exitCode, stderr } = await runOnBench(['audit'], {
      verbs: { ...verbs, clusterFile: async () => ({ readClusterFile: async () => readClusterFile() }) },
    });
    expect({ exitCode, stderr }).toEqual({
      exitCode: 3,
      stderr: expect.stringContaining('--host USER@ADDRESS') as string,
    });
  });

  it('takes either of them', async () => {
    const { verbs } = auditing(reportJson([], []));
    expect(await runOnBench(['audit', '-f', 'x', '--host', 'a@b'], { verbs })).toMatchObject({
      exitCode: 2,
      stdout: '',
    });
  });

  it('shows what hurts first as it came', async () => {
    const findings = ['z', 'a'].map((code) => ({ ...finding('error'), code }));
    const { verbs } = auditing({ ...reportJson(findings, []), findings });
    const { stdout } = await runOnBench(['audit'], { verbs });
    expect(stdout.match(/^error {2}\w+/gm)).toEqual(['error  z', 'error  a']);
  });
});

describe('audit --upgrade', () => {
  it.each(['--upgrade latest', '--upgrade 1.37 --fix', '--fix -o markdown'])('rejects %s', async (words) => {
    const { verbs, opened } = auditing(reportJson([], []));
    expect([(await runOnBench(['audit', ...words.split(' ')], { verbs })).exitCode, opened]).toEqual([2, []]);
  });

  it('prints Markdown in which the text of a cluster stays text', async () => {
    const report = reportJson([{ ...finding('error'), title: '```', evidence: ['a\n```\n<b>'] }], []);
    const auditUpgrade = async (to: string) => ({ ...report, upgrade: { from: '1.36.3', to } });
    const verbs = { ...auditing(report).verbs, auditUpgrade: async () => ({ auditUpgrade }) };
    const { stdout, exitCode } = await runOnBench(['audit', '--upgrade', 'v1.37', '-o', 'markdown'], { verbs });
    expect(stdout).toMatch(/^# kubewright audit: upgrade of Kubernetes from 1.36.3 to 1.37\n\n\*\*not ok: 1 error/);
    expect([exitCode, stdout.match(/^ {0,3}```/gm)?.length]).toEqual([7, 2]);
  });
});

describe('audit --explain', () => {
  it('says what a finding means, and looks at nothing', async () => {
    const { verbs, opened } = auditing(reportJson([], []));
    const { stdout, exitCode } = await runOnBench(['audit', '--explain', rule.code], { verbs });
    expect({ exitCode, opened }).toEqual({ exitCode: 0, opened: [] });
    expect(stdout).toMatchInlineSnapshot(`
      "shared-advertise-address
        t
        severity: error; g
        why:      w
        fix:      f
        --fix:    repairs it
      "
    `);
    const asJson = await runOnBench(['audit', '--explain', rule.code, '-o', 'json'], { verbs });
    expect(ruleSchema.parse(JSON.parse(asJson.stdout))).toEqual({ ...rule, isRepaired: true });
  });

  it('knows no other code', async () => {
    const { verbs } = auditing(reportJson([], []));
    const { exitCode, stderr } = await runOnBench(['audit', '--explain', 'nope'], { verbs });
    expect(exitCode).toBe(2);
    expect(stderr).toContain(rule.code);
  });
});

describe('parseNamedHost', () => {
  it.each([
    '',
    '@x',
    'a b',
    '-oProxyCommand=x',
    'root@-x',
    'root@',
    'a@b@c',
    'root@x/y',
    'root@10.0.0.11:2222',
    'cp-1:22',
  ])('refuses %j', (input) =>
    expect(() => parseNamedHost(input)).toThrow(expect.objectContaining({ code: 'usage' }) as Error),
  );
});

it('is not ok if its time ran out, for people and for programs', async () => {
  const unknown = [{ what: 'the cluster', why: 'a script on cp-1 did not end within 20 s' }];
  const report = reportOf({ findings: [], unknown }, { machines: [] });
  const { stdout } = await runOnBench(['audit'], auditing(report));
  expect(stdout).toMatch(/KUBEWRIGHT_TIMEOUT_FACTOR=3\n\nnot ok: 1 check without a result\nnext: .*\n$/);
  expect(report).toMatchObject({ ok: false, complete: false });
});

it.each([
  ['error', 0, true],
  ['warning', 7, false],
])('with a warning and --fail-on %s, the exit code %d, the text and ok agree', async (least, exitCode, ok) => {
  const { verbs } = auditing(reportJson([finding('warning')], []));
  const text = await runOnBench(['audit', '--fail-on', least], { verbs });
  const json = await runOnBench(['audit', '--fail-on', least, '-o', 'json'], { verbs });
  expect([text.exitCode, json.exitCode]).toEqual([exitCode, exitCode]);
  expect(text.stdout).toContain(`\n${ok ? 'ok' : 'not ok'}: 1 warning\n`);
  expect(JSON.parse(json.stdout)).toMatchObject({ ok });
});
