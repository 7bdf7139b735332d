import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { inputName } from '../../src/actions/kind.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { readBackupObjects } from '../../src/operations/backup/run/restore/backup-objects.ts';
import { sealSnapshot } from '../../src/operations/backup/run/restore/seal-snapshot.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { SNAPSHOT_KEY } from '../../src/planners/planning/restoration.ts';
import { freePort } from './free-port.ts';
import { HOSTNAME, pinnedTo } from '../../src/facts/workloads/testing/api-objects.ts';
import { Daemons } from '../lab-support/daemons.ts';

const { signal } = new AbortController();
const NAMES = ['etcd', 'etcdctl', 'etcdutl', 'kube-apiserver', 'kubectl'] as const;
const BACKUP = 'ab'.repeat(32);
const BUMP = 1_000_000_000;

const CONFIGURATION = 'clusterName: demo\nkubernetesVersion: v1.36.3\n';
const pod = (name: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { ...more, containers: [{ name: 'a', image: 'x' }] },
});
const OBJECTS: readonly object[] = [
  {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'w-1', labels: { disk: 'ssd', 'kubernetes.io/os': 'linux' } },
    spec: { taints: [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }] },
  },
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } },
  {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'kubeadm-config', namespace: 'kube-system' },
    data: { ClusterConfiguration: CONFIGURATION },
  },
  pod('bound', { nodeName: 'w-1' }),
  pod('waiting'),
  pod('waiting-not', { nodeName: 'w-1' }),
  {
    ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' } },
    spec: {
      selector: { matchLabels: { a: 'b' } },
      template: { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'a', image: 'x' }] } },
    },
  },
  { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'w-1', namespace: 'kube-node-lease' } },
  { apiVersion: 'storage.k8s.io/v1', kind: 'CSINode', metadata: { name: 'w-1' }, spec: { drivers: [] } },
];

let programs: Readonly<Record<(typeof NAMES)[number], string>>;
let folder: string;
let ports: readonly number[];
const daemons = new Daemons();
const root = new FakeRoot();

beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), NAMES, { signal });
  programs = Object.fromEntries(NAMES.map((name) => [name, made.get(name)!.path])) as typeof programs;
  folder = mkdtempSync(join(tmpdir(), 'kw-restore-'));
  ports = await Promise.all([freePort(), freePort(), freePort()]);
  const key = join(folder, 'sa.key');
  execFileSync('openssl', ['genrsa', '-out', key, '2048'], { stdio: 'ignore' });
  execFileSync('openssl', ['rsa', '-in', key, '-pubout', '-out', join(folder, 'sa.pub')], { stdio: 'ignore' });
  writeFileSync(join(folder, 'tokens.csv'), 'token,admin,1,"system:masters"\n');
});

afterAll(() =>
  daemons.stopAll(() => {
    rmSync(folder, { recursive: true, force: true });
    root.remove();
  }),
);

const url = (index: number): string => `http://127.0.0.1:${ports[index]}`;
const etcdctl = (...words: readonly string[]): string =>
  execFileSync(programs.etcdctl, ['--endpoints', url(0), ...words], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });

function kubectl(words: readonly string[], input = ''): string {
  const access = [
    '--server',
    `https://127.0.0.1:${ports[2]}`,
    '--token',
    'token',
    '--insecure-skip-tls-verify',
    '--cache-dir',
    join(folder, 'cache'),
  ];
  return execFileSync(programs.kubectl, [...access, ...words], {
    encoding: 'utf8',
    input,
    stdio: ['pipe', 'pipe', 'pipe'],
  });
}

/** Starts etcd with this data, and an API server. Both listen on the loopback only. */
async function serve(data: string, member: string): Promise<void> {
  const urls = ['--listen-client-urls', url(0), '--advertise-client-urls', url(0), '--listen-peer-urls', url(1)];
  const own = ['--name', member, '--initial-advertise-peer-urls', url(1), '--initial-cluster', `${member}=${url(1)}`];
  daemons.start(programs.etcd, ['--data-dir', data, ...urls, ...own, '--log-level', 'error']);
  const flags = {
    ...{
      'etcd-servers': url(0),
      'cert-dir': join(folder, 'certificates'),
      'secure-port': ports[2],
      'bind-address': '127.0.0.1',
      'advertise-address': '10.9.9.9',
    },
    ...{
      'service-cluster-ip-range': '10.96.0.0/16',
      'service-account-issuer': 'https://demo',
      'authorization-mode': 'RBAC',
      'token-auth-file': join(folder, 'tokens.csv'),
    },
    ...{
      'service-account-key-file': join(folder, 'sa.pub'),
      'service-account-signing-key-file': join(folder, 'sa.key'),
    },
  };
  daemons.start(
    programs['kube-apiserver'],
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
  );
  const isReady = async (): Promise<true | undefined> => {
    try {
      return kubectl(['get', '--raw', '/readyz']) === 'ok' ? true : undefined;
    } catch {
      return undefined;
    }
  };
  await daemons.pollUntil(isReady, { what: 'the API server', deadlineMs: 400_000 });
}

/** Runs the action in a directory instead of the whole machine. Its `ctr` mounts an image by links to the programs. */
function restoreOn(
  action: Action<'etcd-restored'>,
  passphrase: string,
): { readonly status: number | null; readonly stdout: string } {
  root.standIn(
    'ctr',
    `for last; do :; done; case " $* " in *' mount '*) mkdir -p "$last/usr/local/bin"; ` +
      `ln -sf '${programs.etcd}' '${programs.etcdutl}' "$last/usr/local/bin" ;; *' unmount '*) rm -rf "$last" ;; esac`,
  );
  root.standIn('etcdctl', `exec '${programs.etcdctl}' "$@"`);
  writeFileSync(root.at('in', inputName(SNAPSHOT_KEY)), passphrase);
  const script = root
    .scriptOf([{ role: 'goal', action }])
    .replaceAll(/(?<![\w-])\/var\/lib\/etcd/g, root.at('var/lib/etcd'))
    .replaceAll('/run/kubewright', root.at('run'));
  return spawnSync('sh', ['-c', `exec 2>&1\n${script}`], {
    encoding: 'utf8',
    env: { KW_IN: root.at('in'), KW_NONCE: 'n', KW_RUN: 'r', HOME: folder },
    cwd: '/',
  });
}

/** The revision of etcd, as the API server reports it. kubectl leaves it out of lists, except with `--raw`. */
const revisionNow = (): number =>
  Number(
    (
      JSON.parse(kubectl(['get', '--raw', '/api/v1/configmaps?limit=1'])) as {
        readonly metadata: { readonly resourceVersion: string };
      }
    ).metadata.resourceVersion,
  );

const names = (...words: readonly string[]): readonly string[] =>
  kubectl(['get', ...words, '-o', 'name'])
    .trim()
    .split('\n')
    .filter(Boolean);
const objectsOf = (kinds: string): readonly string[] => names(kinds, '-A').toSorted();
const KEPT =
  'configmaps,serviceaccounts,namespaces,deployments,clusterroles,clusterrolebindings,services,priorityclasses';

it('a snapshot of a real API server is restored without the machines of before, with raised revisions', async () => {
  await serve(join(folder, 'before'), 'cp-1');
  for (const object of OBJECTS) kubectl(['apply', '-f', '-'], JSON.stringify(object));
  const disk = {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    local: { path: '/srv/db' },
    claimRef: { namespace: 'default', name: 'db' },
    ...pinnedTo(HOSTNAME, 'w-1'),
  };
  kubectl(
    ['apply', '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'db' }, spec: disk }),
  );
  kubectl(['create', 'configmap', 'deleted']);
  kubectl(['delete', 'configmap', 'deleted']);
  kubectl([
    'patch',
    'node',
    'w-1',
    '--subresource=status',
    '--type=merge',
    '-p',
    '{"status":{"addresses":[{"type":"Hostname","address":"w-1"},{"type":"InternalIP","address":"10.0.0.21"}]}}',
  ]);
  const snapshot = join(folder, 'snapshot.db');
  etcdctl('snapshot', 'save', snapshot);
  const before = objectsOf(KEPT);
  const revision = revisionNow();
  await daemons.stopAll();

  const found = await readBackupObjects(snapshot, signal);
  expect(found).toMatchObject({
    nodes: { 'w-1': '10.0.0.21' },
    nodeSettings: new Map([
      ['w-1', { labels: { disk: 'ssd' }, taints: [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }] }],
    ]),
    configMaps: { 'kube-system/kubeadm-config': { ClusterConfiguration: CONFIGURATION } },
    pods: [
      { name: 'default/bound', node: 'w-1', hasOwner: false },
      { name: 'default/waiting', node: '', hasOwner: false },
      { name: 'default/waiting-not', node: 'w-1', hasOwner: false },
    ],
    volumes: [
      {
        name: 'db',
        claim: 'default/db',
        path: '/srv/db',
        nodeTerms: [{ matchExpressions: [{ key: HOSTNAME, operator: 'In', values: ['w-1'] }] }],
      },
    ],
    workloads: new Set(['default/web']),
  });

  const sealed = await sealSnapshot(
    snapshot,
    join(folder, 'sealed'),
    { backup: BACKUP, secret: Buffer.from('key') },
    signal,
  );
  const bytes = readFileSync(sealed.path);
  expect(bytes.includes('kubeadm-config')).toBe(false);
  execFileSync('mkdir', ['-p', root.at('state', 'blobs')]);
  writeFileSync(root.at('state', 'blobs', sealed.sha256), bytes);
  const action: Action<'etcd-restored'> = {
    ...{
      kind: 'etcd-restored',
      node: 'cp-9',
      peerURL: 'https://10.0.0.99:2380',
      image: 'etcd',
      backup: BACKUP,
      blob: { artifact: 'snapshot', ...sealed },
    },
    ...{
      sizeBytes: readFileSync(snapshot).length,
      key: SNAPSHOT_KEY,
      bumpRevisions: BUMP,
      waitingPods: ['default/waiting'],
    },
  };
  const run = restoreOn(action, sealed.passphrase);
  expect(run, run.stdout).toMatchObject({ status: 0 });
  expect(readdirSync(root.at('var/lib/etcd'))).toEqual(['member']);
  expect([readdirSync(root.at('state', 'blobs')), existsSync(root.at('run/etcd-image'))]).toEqual([[], false]);
  expect(root.read('state', 'restore-begun')).toBe(BACKUP);

  await serve(root.at('var/lib/etcd'), 'cp-9');
  expect(etcdctl('member', 'list')).toContain('cp-9, https://10.0.0.99:2380');
  expect(objectsOf(KEPT)).toEqual(before);
  expect(objectsOf('nodes,pods,csinodes')).toEqual(['pod/waiting']);
  expect(names('leases', '-n', 'kube-node-lease')).toEqual([]);
  expect(revisionNow()).toBeGreaterThan(revision + BUMP);
  expect(() => etcdctl('get', '--rev', String(revision), '/registry')).toThrow('Command failed');
  await daemons.stopAll();
});
