import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import { diagnosisSchema } from '../../contract/diagnosis.ts';
import { reportSchema } from '../../contract/report.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { evidenceScript } from '../../facts/diagnosis/evidence-script.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT } from '../../facts/etcd-snapshots.ts';
import { KUBELET_APPROVER_UNIT } from '../../planners/files/kubelet-approver.ts';
import { applyOn } from '../../sim/deployment.ts';
import { SimOperator } from '../../sim/sim-operator.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import { chooseNodes } from './choose-nodes.ts';
import { diagnose, type DiagnoseRequest } from './diagnose.ts';

const PASSWORD = 'shapeless words';
const FILE = `apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  kubernetes: { version: 1.36.3 }
  registries: { registry.example.com: { credentials: { username: nodes, password: { fromFile: password } } } }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - { name: w-1, address: 10.0.0.21, role: worker }
    - { name: w-2, address: 10.0.0.22, role: worker }
`;

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'diagnose-'));
  vi.stubEnv('XDG_STATE_HOME', folder);
  writeFileSync(join(folder, 'password'), PASSWORD, { mode: 0o600 });
  writeFileSync(join(folder, 'cluster.yaml'), FILE);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

/** Machines without an API. w-2 is off, and the others answer with a log and with a file that nobody has asked for. */
async function request(logged = `pull failed with ${PASSWORD}\u001B[2J\n`): Promise<DiagnoseRequest> {
  const loaded = await readClusterFile(join(folder, 'cluster.yaml'));
  const world = new SimWorld(loaded.cluster, new VirtualClock());
  const log = Buffer.from(logged).toString('base64');
  const answer = JSON.stringify({
    logs_kubelet_log: log,
    'logs_kubelet_log.exit': 0,
    '../../own': log,
    '../../own.exit': 0,
  });
  const scripts = [evidenceScript(true), evidenceScript(false)];
  world.disguise = (host) => ({
    ...host,
    read: (script, options) => host.read(script, options).then((said) => (scripts.includes(script) ? answer : said)),
  });
  world.machine('w-2').cut();
  const { signal } = new AbortController();
  return {
    loaded,
    fleet: new SimOperator(world).fleet,
    out: join(folder, 'report.tar.gz'),
    nodes: [],
    version: '1.2.3',
    signal,
    onProgress: () => undefined,
  };
}

it('writes what it can get, without an API and with a node that is off', async () => {
  const { path, nodes, missing } = diagnosisSchema.parse(await diagnose(await request()));
  expect(nodes).toEqual(['cp-1', 'w-1']);
  expect(missing).toContainEqual({ node: 'w-2', what: 'its logs and files', why: 'w-2: no route to host' });
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const unpacked = mkdtempSync(join(folder, 'unpacked-'));
  execFileSync('tar', ['-xzf', path, '--strip-components=1', '-C', unpacked]);
  const files = readdirSync(unpacked, { recursive: true, encoding: 'utf8' }).filter((name) => name.includes('.'));
  expect(files.sort()).toEqual([
    'about.json',
    'certificates.json',
    'cluster.yaml',
    'nodes/cp-1/logs/kubelet.log',
    'nodes/w-1/logs/kubelet.log',
    'status.json',
  ]);
  expect(readFileSync(join(unpacked, 'nodes/w-1/logs/kubelet.log'), 'utf8')).toBe(
    'pull failed with [redacted]\\u001b[2J\n',
  );
});

it('names the checks of verify that it skips', async () => {
  const given = await request();
  const world = new SimWorld(given.loaded.cluster, new VirtualClock());
  await applyOn(world, given.loaded);
  const { path } = await diagnose({ ...given, fleet: new SimOperator(world).fleet });
  const text = execFileSync('tar', ['-xzOf', path, '--wildcards', '*/findings.json'], { encoding: 'utf8' });
  expect(reportSchema.parse(JSON.parse(text)).findings.filter(({ code }) => code === 'not-checked')).toMatchObject([
    { severity: 'notice', title: 'not checked: DNS, services and the pod network' },
    { severity: 'notice', title: 'not checked: manual changes' },
  ]);
}, 120_000);

it.each([
  ['YAML', (value: object): string => stringify(value)],
  ['JSON', (value: object): string => JSON.stringify(value)],
])('removes the URL of a webhook whose kubeconfig is %s', async (_form, encode) => {
  const server = 'https://hooks.example.com/audit/plain-words';
  const contexts = [{ name: 'hook', context: { cluster: 'hook' } }];
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'hook', cluster: { server } }],
    contexts,
    'current-context': 'hook',
  };
  writeFileSync(join(folder, 'hook.conf'), encode(kubeconfig), { mode: 0o600 });
  writeFileSync(join(folder, 'cluster.yaml'), `${FILE}  controlPlane: { files: { auditWebhook: hook.conf } }\n`);
  const { path } = await diagnose(await request(`Post "${server}?timeout=30s": connection refused\n`));
  const texts = execFileSync('tar', ['-xzOf', path], { encoding: 'utf8' });
  expect(texts).toMatch(/Post "\[redacted\].*connection refused/);
  expect(texts).not.toContain('plain-words');
});

it.each([
  ['all files are there', ''],
  ['another file is missing', ', auditPolicy: missing.yaml'],
])("removes a webhook's URL and the token in a file of its own, if %s", async (_case, more) => {
  const server = 'https://hooks.example.com/audit/plain-words';
  const parts = {
    clusters: [{ name: 'a', cluster: { server } }],
    users: [{ name: 'a', user: { tokenFile: 'word' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  };
  writeFileSync(
    join(folder, 'hook.conf'),
    stringify({ apiVersion: 'v1', kind: 'Config', ...parts, 'current-context': 'a' }),
  );
  writeFileSync(join(folder, 'word'), 'open-sesame\n');
  writeFileSync(join(folder, 'cluster.yaml'), `${FILE}  controlPlane: { files: { auditWebhook: hook.conf${more} } }\n`);
  const { path } = await diagnose(await request(`${server} rejects open-sesame\n`));
  const texts = execFileSync('tar', ['-xzOf', path], { encoding: 'utf8' });
  expect(/[^\n]* rejects .*/.exec(texts)?.[0]).toBe('[redacted] rejects [redacted]');
});

it.each([
  [{ nodes: ['w-9'] }, 'has no such node'],
  [{ out: 'cluster.yaml' }, 'already exists'],
  [{ out: 'missing/report.tar.gz' }, 'does not exist'],
])('rejects %j before it asks a machine', async ({ out = 'new', nodes = [] }: Partial<DiagnoseRequest>, words) => {
  const onProgress = vi.fn<(line: string) => void>();
  await expect(diagnose({ ...(await request()), nodes, out: join(folder, out), onProgress })).rejects.toThrow(words);
  expect(onProgress).not.toHaveBeenCalled();
});

it.each([VIRTUAL_ADDRESS_UNIT, ETCD_SNAPSHOTS_UNIT, SNAPSHOT_UPLOADS_UNIT, KUBELET_APPROVER_UNIT])(
  'asks control planes for the log of %s',
  (unit) => {
    expect(evidenceScript(true)).toContain(`-u ${unit}`);
  },
);

it('takes the control planes and 20 workers of a large cluster, the troubled ones first', () => {
  const nodes = [
    { name: 'cp-1', role: 'control-plane' },
    ...Array.from({ length: 1000 }, (_, index) => ({ name: `w-${index + 1}`, role: 'worker' })),
  ];
  const failed = {
    type: 'step.failed',
    seq: 1,
    time: '',
    step: '',
    title: '',
    node: 'w-700',
    code: '',
    message: '',
    hint: '',
    details: [],
  } as never;
  const names = (wanted: readonly string[]): readonly string[] =>
    chooseNodes(nodes, { wanted, status: undefined, report: undefined, lastRun: [failed] }).map(({ name }) => name);
  expect(names([])).toEqual(['cp-1', ...Array.from({ length: 19 }, (_, index) => `w-${index + 1}`), 'w-700']);
  expect(names(['w-5'])).toEqual(['cp-1', 'w-5']);
});

it('contains the list of nodes, and no other output of its file', async () => {
  const value = [
    { name: 'cp-1', address: '10.0.0.11', role: 'control-plane', labels: { rack: 'listed' } },
    { name: 'w-2', address: '10.0.0.22', role: 'worker' },
  ];
  writeFileSync(
    join(folder, 'nodes.json'),
    JSON.stringify({ other: { value: 'plain-words' }, kubewright_nodes: { value } }),
  );
  writeFileSync(join(folder, 'cluster.yaml'), FILE.replace(/ {2}nodes:\n[^]*/, '  nodesFrom: nodes.json\n'));
  const { path } = await diagnose(await request());
  const list = execFileSync('tar', ['-xzOf', path, '--wildcards', '*/nodes.yaml'], { encoding: 'utf8' });
  expect(list).toContain('listed');
  expect(list).not.toContain('plain-words');
});
