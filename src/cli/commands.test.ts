import { describe, expect, it } from 'vitest';
import type { LabContext, MachineChoice } from '../app/lab/lab.ts';
import type { FakeVerbs } from '../app/testing/fake-verbs.ts';
import type { Verbs } from '../app/verbs.ts';
import { artifactListJson, artifactPruneJson } from '../contract/artifact-list.ts';
import { labListJson, type LabListJson } from '../contract/lab-list.ts';
import { planJson, planSchema } from '../contract/plan.ts';
import { reportJson, type ReportJson, type ReportSeverity } from '../contract/report.ts';
import { AppError } from '../errors/app-error.ts';
import { runOnBench } from './testing/cli-bench.ts';
import { plannedWorld, twoSteps } from './testing/planned-cluster.ts';

describe('plan', () => {
  it('shows a summary, all of the plan with --details, and gives it as it is', async () => {
    const { verbs, calls } = plannedWorld({ consentsNeeded: [{ code: 'swap-on', node: 'cp-1' }] });
    expect((await runOnBench(['plan', '-f', 'prod.yaml'], { verbs })).stdout).toMatchInlineSnapshot(`
      "cluster demo: 2 steps on 1 node
        cp-1         prepare the machine; create the cluster
        apply needs  --allow swap-on=cp-1

      details: kubewright plan -f prod.yaml --details
      next:    kubewright apply -f prod.yaml --allow swap-on=cp-1
      "
    `);
    calls.length = 0;
    expect((await runOnBench(['plan', '--details'], { verbs })).stdout).toContain('1. prepare the machine');
    expect(
      planSchema.parse(JSON.parse((await runOnBench(['plan', '-o', 'json'], { verbs })).stdout)).steps,
    ).toHaveLength(2);
    expect(calls.slice(0, 4)).toEqual(['read default', 'open', 'plan', 'close']);
  });

  it.each([
    ['plan', {}, 0],
    ['plan --exit-code', {}, 7],
    ['plan --exit-code', { steps: [] }, 0],
    ['plan --exit-code', { refused: [{ id: 'w-1/join', why: 'w-1 was not reached' }] }, 4],
  ])('%s of %j exits with %d', async (line, world, exitCode) => {
    expect((await runOnBench(line.split(' '), { verbs: plannedWorld(world).verbs })).exitCode).toBe(exitCode);
  });
});

it('says once what is skipped on several nodes for one reason', async () => {
  const refused = ['w-1', 'w-2', 'w-3'].flatMap((hostId) => [
    { id: `${hostId}/prepare`, hostId, why: 'the machine could not be checked' },
    { id: `${hostId}/images`, hostId, why: `needs ${hostId}/prepare, which is skipped` },
    { id: `${hostId}/join`, hostId, why: `needs ${hostId}/prepare, which is skipped`, isImplied: true },
  ]);
  const { stderr } = await runOnBench(['plan'], {
    verbs: plannedWorld({ refused: [...refused, { id: 'cluster/ready', why: 'needs w-1/prepare, which is skipped' }] })
      .verbs,
  });
  expect(stderr).toMatchInlineSnapshot(`
    "skipped prepare on w-1 to w-3: the machine could not be checked
    skipped images on w-1 to w-3: needs prepare, which is skipped
    skipped cluster/ready: needs w-1/prepare, which is skipped
    "
  `);
});

describe('verify', () => {
  const finding = (severity: ReportSeverity) => ({ code: 'x', severity, title: 't', evidence: [], why: 'w', fix: 'f' });
  const reporting = (report: ReportJson): FakeVerbs => ({
    ...plannedWorld().verbs,
    verify: async () => ({ verifyCluster: async () => report }),
  });

  it.each([
    ['verify', reportJson([], []), 0],
    ['verify', reportJson([finding('warning')], []), 0],
    ['verify', reportJson([finding('error')], []), 7],
    ['verify --fail-on warning', reportJson([finding('warning')], []), 7],
    ['verify --fail-on warning', reportJson([finding('notice')], []), 0],
    ['verify --fail-on notice', reportJson([finding('notice')], []), 7],
    ['verify', reportJson([finding('error')], [{ what: 'members', why: 'no answer' }]), 4],
  ])('%s of %j exits with %d', async (line, report, exitCode) => {
    const run = await runOnBench([...line.split(' '), '-o', 'json'], { verbs: reporting(report) });
    expect(run.exitCode).toBe(exitCode);
    expect(JSON.parse(run.stdout)).toEqual({ ...report, ok: exitCode === 0 });
  });
});

describe('artifacts', () => {
  const list = artifactListJson([
    {
      name: 'kubeadm',
      version: '1.36.3',
      state: 'ready',
      sha256: '0123456789abcdef',
      sizeBytes: 73_300_000,
      path: '/cache/kubeadm',
    },
    { name: 'etcd', version: '3.6.8', state: 'missing' },
  ]);
  const survey = {
    json: list,
    problems: [new AppError('artifact-failed', 'artifact etcd is damaged', { hint: 'remove it' })],
    isWanting: true,
  };
  const verbs: FakeVerbs = {
    artifacts: async () => ({
      bundleArtifacts: async () => Promise.reject(new Error('not asked for')),
      findUnusedArtifacts: async () => [],
      removeUnusedArtifacts: async () => artifactPruneJson([]),
      artifactNames: () => ['kubeadm'],
      kubernetesVersions: async () => ['1.36.3'],
      obtainArtifacts: async () => list,
      surveyArtifacts: async () => survey,
      examineArtifacts: async () => survey,
    }),
  };

  it('are listed with what is wrong', async () => {
    const { exitCode, stdout, stderr } = await runOnBench(['artifacts', 'list'], { verbs });
    expect(exitCode).toBe(0);
    expect(stdout).toMatchInlineSnapshot(`
      "NAME     VERSION  STATE    SIZE     SHA256
      kubeadm  1.36.3   ready    73.3 MB  0123456789ab
      etcd     3.6.8    missing
      "
    `);
    expect(stderr).toBe('artifact etcd is damaged\nnext: remove it\n');
  });

  it('that are wanting make verify fail', async () => {
    expect((await runOnBench(['artifacts', 'verify', 'etcd'], { verbs })).exitCode).toBe(7);
    expect((await runOnBench(['artifacts', 'ensure'], { verbs })).exitCode).toBe(0);
  });
});

describe('lab', () => {
  const machine = { lab: 'demo', name: 'cp-1', address: '10.88.0.11', pid: 77, state: 'running' } as const;
  const one = labListJson([machine]);

  /** A lab that records its calls. */
  function labThatNotes(): { readonly asked: unknown[]; readonly verbs: FakeVerbs } {
    const asked: unknown[] = [];
    const noting = async (request: unknown, context?: LabContext): Promise<LabListJson> => {
      asked.push(request);
      context?.onProgress('cp-1: starting');
      return one;
    };
    const lab: Awaited<ReturnType<Verbs['lab']>> = {
      upLab: noting,
      downLab: noting,
      listLabs: noting,
      clusterFileOfLab: async (name) => `metadata: { name: ${name} }\n`,
      sshToMachine: async (choice: MachineChoice, argv) => {
        asked.push({ ...choice, argv });
        return 7;
      },
      startLabMachine: noting,
      stopLabMachine: noting,
      cutLabMachine: noting,
      partitionLabMachine: noting,
      healLabMachine: noting,
      saveLab: noting,
      restoreLab: noting,
    };
    return { asked, verbs: { lab: async () => lab } };
  }

  it.each([
    ['up', { name: 'demo', controlPlanes: 3, workers: 1, subnet: undefined }],
    [
      'up --name two --control-planes 1 --workers 0 --subnet 10.88.9.0/24',
      { name: 'two', controlPlanes: 1, workers: 0, subnet: '10.88.9.0/24' },
    ],
    ['down', 'demo'],
    ['list', undefined],
    ['list --name two', 'two'],
    ['start cp-1', { machine: 'cp-1', lab: undefined }],
    ['stop --name two cp-1', { machine: 'cp-1', lab: 'two' }],
    ['cut two/cp-1', { machine: 'two/cp-1', lab: undefined }],
    ['partition --name two w-1', { machine: 'w-1', lab: 'two' }],
    ['heal w-1', { machine: 'w-1', lab: undefined }],
    ['save --name two', 'two'],
    ['restore', 'demo'],
    ['ssh cp-1', { machine: 'cp-1', lab: undefined, argv: [] }],
    [
      'ssh --name two cp-1 -- ls -la --help -- x',
      { machine: 'cp-1', lab: 'two', argv: ['ls', '-la', '--help', '--', 'x'] },
    ],
  ])('%s', async (line, request) => {
    const { asked, verbs } = labThatNotes();
    const { stderr } = await runOnBench(['lab', ...line.split(' ')], { verbs });
    expect(stderr).not.toContain('error');
    expect(asked).toEqual([request]);
  });

  it('gives the exit code of a command on a machine', async () => {
    expect((await runOnBench(['lab', 'ssh', 'cp-1', '--', 'false'], { verbs: labThatNotes().verbs })).exitCode).toBe(7);
  });

  it('shows its machines, and says on stderr what goes on', async () => {
    const { stdout, stderr } = await runOnBench(['lab', 'up'], { verbs: labThatNotes().verbs });
    expect(stdout).toMatchInlineSnapshot(`
      "LAB   NAME  ADDRESS     STATE    PID
      demo  cp-1  10.88.0.11  running  77
      "
    `);
    expect(stderr).toBe('cp-1: starting\nnext: kubewright lab cluster-file --name demo > cluster.yaml\n');
    expect(
      JSON.parse((await runOnBench(['lab', 'list', '-o', 'json'], { verbs: labThatNotes().verbs })).stdout),
    ).toEqual(one);
  });

  it('prints a cluster file alone', async () => {
    expect(await runOnBench(['lab', 'cluster-file', '--name', 'two'], { verbs: labThatNotes().verbs })).toMatchObject({
      stdout: 'metadata: { name: two }\n',
      stderr: '',
    });
  });
});

it.each([
  ['rotate ca --allow rotate-ca=demo', 7],
  ['rotate sa-key --allow rotate-sa-key=demo', 7],
  ['rotate encryption-key', 7],
  ['etcd defrag', 7],
  ['etcd defrag --no-verify', 0],
])('%s exits with %i if verify would fail afterwards', async (command, expected) => {
  const found = [{ code: 'node-ready', severity: 'error', title: '', evidence: [], why: '', fix: '' }] as const;
  const { verbs, calls } = plannedWorld({ found });
  const json = planJson({ cluster: 'demo', desired: 'd', basis: [], steps: twoSteps, texts: {} });
  const lists = { refused: [], without: [], unmanaged: [], copies: [], secrets: [] };
  const plan = async () => ({ json, ...lists, snapshot: { cluster: { state: 'unknown' } } }) as never;
  const loaded = { cluster: { wide: { name: 'demo' }, nodes: [] }, warnings: [] };
  const { exitCode } = await runOnBench([...command.split(' '), '--yes'], {
    verbs: {
      ...verbs,
      clusterFile: async () => ({ readClusterFile: async () => loaded as never }),
      rotateCa: async () => ({ planClusterCaRotation: plan }),
      rotateSaKey: async () => ({ planClusterSaKeyRotation: plan }),
      rotate: async () => ({ planEncryptionKeyRotation: plan }),
      defragment: async () => ({ planEtcdDefragmentation: plan }),
    },
  });
  const order = calls.filter((call) => ['apply', 'verify'].includes(call));
  expect([exitCode, order]).toEqual([expected, expected === 0 ? ['apply'] : ['apply', 'verify']]);
});

it('node drain does not verify by default', async () => {
  const { stdout } = await runOnBench(['node', 'drain', '--help'], {});
  expect(stdout).toMatch(/--verify[^[]*\[default =\s+false/);
});
