import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { inputName } from '../../src/actions/kind.ts';
import type { EtcdEntry } from '../../src/actions/kinds/etcd-restored.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { readBackupObjects } from '../../src/operations/backup/run/restore/backup-objects.ts';
import { guardWebhooks } from '../../src/operations/backup/run/restore/guard-webhooks.ts';
import { sealSnapshot } from '../../src/operations/backup/run/restore/seal-snapshot.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { SNAPSHOT_KEY } from '../../src/planners/planning/restoration.ts';
import { UNINITIALIZED_TAINT } from '../../src/model/cloud-provider.ts';
import { freePort } from './free-port.ts';
import { HOSTNAME, pinnedTo } from '../../src/facts/workloads/testing/api-objects.ts';
import { Daemons } from '../lab-support/daemons.ts';
import { selfSigned } from '../lab-support/openssl.ts';
import { configurationOf, namespaceOf, serviceOf } from '../lab-support/test-webhook.ts';
import type { Host } from '../../src/hosts/host.ts';
import { lackedVolumeLines } from '../../src/operations/backup/run/lacked-volumes.ts';
import { readVolumes } from '../../src/operations/backup/run/read-members.ts';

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

async function restoreFrom(snapshot: string, entries: readonly EtcdEntry[] = []): Promise<void> {
  rmSync(root.at('var/lib/etcd'), { recursive: true, force: true });
  const sealed = await sealSnapshot(
    snapshot,
    `${snapshot}.sealed`,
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
      // Their ranges need three transactions, and `default/bound` is in the second.
      waitingPods: [
        'default/waiting',
        ...Array.from({ length: 300 }, (_, index) => `default/${'ac'[index % 2]}-${index}`),
      ],
      entries,
    },
  };
  const run = restoreOn(action, sealed.passphrase);
  expect(run, run.stdout).toMatchObject({ status: 0 });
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
  const unclaimed = { ...disk, claimRef: undefined };
  kubectl(
    ['apply', '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'spare' }, spec: unclaimed }),
  );
  const snapshot = join(folder, 'snapshot.db');
  etcdctl('snapshot', 'save', snapshot);
  // What `backup` asks the running member.
  const read = async (script: string) => etcdctl(...script.slice(script.indexOf(' -w ') + 1).split(' '));
  const live = await readVolumes({ read } as unknown as Host, revisionNow(), signal);
  expect(lackedVolumeLines(live)).toEqual(['the backup lacks the data of 1 PersistentVolume: default/db (db)']);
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

  await restoreFrom(snapshot);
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

describe('a snapshot with webhooks that are down', () => {
  const CONTROLLER = 'system:serviceaccount:kube-system:replicaset-controller';
  const [MESH, ALL] = [
    'mutatingwebhookconfiguration/mesh.example.com',
    'validatingwebhookconfiguration/all.example.com',
  ];
  const HELD = 'new pods wait for their webhooks';
  const CALLED = 'failed calling webhook "all.example.com"';
  const webhooks = (): string => kubectl(['get', MESH, ALL, '-o', 'jsonpath={.items[*].webhooks}']);
  const gate = (): readonly string[] => names('validatingadmissionpolicies,validatingadmissionpolicybindings');
  const meshRules = (): string => kubectl(['get', MESH, '-o', 'jsonpath={.webhooks[0].rules}']);
  const setRules = (list: string): string =>
    kubectl(['patch', MESH, '-p', `{"webhooks":[{"name":"mesh.example.com","rules":${list}}]}`]);
  let [before, port] = ['', 0];

  function tried(user: string, object: object): string {
    try {
      return kubectl(
        ['create', '--dry-run=server', '--validate=false', `--as=${user}`, '-f', '-'],
        JSON.stringify(object),
      );
    } catch (error) {
      return String(error);
    }
  }
  const podIn = (namespace: string, app: string, spec: object = {}): object => ({
    ...pod('new', spec),
    metadata: { name: 'new', namespace, labels: { app } },
  });

  async function webhooksBack(allowed: readonly string[], deadlineSeconds: number, graceSeconds = 0): Promise<string> {
    const action = { kind: 'webhooks-back', allowed, deadlineSeconds, graceSeconds } as const;
    const { exitCode, output } = await root.runBeside([{ role: 'means', action }]);
    return [`exit ${exitCode}`, ...output].join('\n');
  }

  beforeAll(async () => {
    port = await freePort();
    selfSigned('/CN=mesh', {
      key: join(folder, 'tls.key'),
      certificate: join(folder, 'tls.crt'),
      names: 'IP:127.0.0.1',
    });
    const clientConfig = {
      url: `https://127.0.0.1:${port}/inject`,
      caBundle: readFileSync(join(folder, 'tls.crt'), 'base64'),
    };
    const spaces = ['webhook', 'shop', 'plain'];
    const items = [
      ...spaces.map(namespaceOf),
      ...[...spaces, 'kube-system'].map((namespace) => ({
        ...{ apiVersion: 'v1', kind: 'ServiceAccount' },
        metadata: { name: 'default', namespace },
      })),
      // No call leaves the loopback.
      {
        ...serviceOf('all'),
        spec: { type: 'ExternalName', externalName: 'localhost', selector: { app: 'all' } },
      },
      configurationOf('Mutating', 'mesh.example.com', {
        ...{
          clientConfig,
          failurePolicy: 'Ignore',
          timeoutSeconds: 1,
          objectSelector: { matchLabels: { app: 'meshed' } },
        },
        matchConditions: [{ name: 'own', expression: 'true' }],
      }),
      configurationOf('Validating', 'all.example.com', {
        clientConfig: { service: { namespace: 'webhook', name: 'all', port: await freePort() } },
        rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*'] }],
        namespaceSelector: {
          matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: ['plain'] }],
        },
        timeoutSeconds: 1,
      }),
    ];
    await serve(join(folder, 'with-webhooks'), 'cp-1');
    for (const item of items) kubectl(['create', '-f', '-'], JSON.stringify(item));
    before = webhooks();
    const snapshot = join(folder, 'webhooks.db');
    etcdctl('snapshot', 'save', snapshot);
    await daemons.stopAll();
    await restoreFrom(
      snapshot,
      guardWebhooks(
        { ...(await readBackupObjects(snapshot, signal)), hasCloudController: true },
        '2026-01-31T12:00:00Z',
      )?.entries,
    );
    await serve(root.at('var/lib/etcd'), 'cp-9');
    root.moves('/etc/kubernetes', '/run/kubewright');
    const access = `--server https://127.0.0.1:${ports[2]} --token token --insecure-skip-tls-verify`;
    root.standIn('kubectl', `shift 2; exec '${programs.kubectl}' ${access} "$@"`);
  });

  it.each([
    ['a pod of a user', CONTROLLER, podIn('shop', 'web'), HELD],
    ['a pod of a user in kube-system', CONTROLLER, podIn('kube-system', 'web'), HELD],
    ['a pod next to a backend', CONTROLLER, podIn('webhook', 'web'), HELD],
    ['a pod whose webhook fails open', CONTROLLER, podIn('plain', 'meshed'), HELD],
    ['a pod without a webhook', CONTROLLER, podIn('plain', 'web'), 'created'],
    ['a backend that blocks itself', CONTROLLER, podIn('webhook', 'all'), 'created'],
    ['its labels in another namespace', CONTROLLER, podIn('shop', 'all'), HELD],
    [
      'a critical system pod',
      CONTROLLER,
      podIn('kube-system', 'dns', { priorityClassName: 'system-node-critical' }),
      'created',
    ],
    [
      'a cloud controller',
      CONTROLLER,
      podIn('shop', 'web', { tolerations: [{ key: UNINITIALIZED_TAINT, operator: 'Exists' }] }),
      'created',
    ],
    [
      'a pod that tolerates every taint',
      CONTROLLER,
      podIn('shop', 'web', { tolerations: [{ operator: 'Exists' }] }),
      HELD,
    ],
    ['a critical pod of a user', CONTROLLER, podIn('shop', 'web', { priorityClassName: 'system-node-critical' }), HELD],
  ])('judges %s', (_what, user, object, answer) => {
    expect(tried(user, object)).toContain(answer);
  });

  it('lets kubeadm write, but not in the namespaces of users', () => {
    const create = (...words: readonly string[]): string => kubectl(['create', '--dry-run=server', ...words]);
    expect(create('clusterrole', 'new', '--verb=get', '--resource=pods')).toContain('created');
    expect(create('-n', 'kube-system', 'configmap', 'new')).toContain('created');
    expect(() => create('-n', 'shop', 'configmap', 'new')).toThrow(CALLED);
  });

  it('keeps the gate shut while webhooks do not answer, and names them', async () => {
    const said = await webhooksBack([], 1);
    expect(said).toMatch(/^exit 1[^]*--allow webhook=mesh.example.com[^]*--allow webhook=all.example.com$/);
    expect(gate()).toHaveLength(3);
  });

  it('gives a webhook time to start, although the pods may go on without it', async () => {
    expect(await webhooksBack(['all.example.com'], 1, 120)).toContain('all.example.com is not back');
    expect(gate()).toHaveLength(3);
  });

  it('does not count a webhook that answers while its rules are gone', async () => {
    const files = ['-cert', join(folder, 'tls.crt'), '-key', join(folder, 'tls.key')];
    daemons.start('openssl', ['s_server', '-quiet', '-www', '-accept', `127.0.0.1:${port}`, ...files]);
    const rules = meshRules();
    setRules('[]');
    expect(await webhooksBack([], 1)).toContain('mesh.example.com is not back (it has no rules)');
    expect(tried(CONTROLLER, podIn('plain', 'meshed'))).toContain(HELD);
    setRules(rules);
  });

  it('opens the gate only for the webhook that is back, which now fails closed', async () => {
    expect(await webhooksBack([], 25)).not.toContain('mesh.example.com is not back');
    expect(gate()).toHaveLength(2);
    expect(tried(CONTROLLER, podIn('plain', 'meshed'))).toContain('failed calling webhook "mesh.example.com"');
  });

  it('calls a webhook again that is back after a run went on without it', async () => {
    const rules = meshRules();
    const newPod = (): string => tried(CONTROLLER, podIn('plain', 'meshed'));
    setRules('[]');
    await webhooksBack(['mesh.example.com'], 1);
    setRules(rules);
    expect(newPod()).toContain('created');
    await webhooksBack([], 1);
    await expect.poll(newPod, { timeout: 20_000 }).toContain('failed calling webhook "mesh.example.com"');
  });

  it('ends without the other one if that is allowed, and leaves both as in the backup', async () => {
    expect(await webhooksBack(['all.example.com'], 100)).toBe(
      'exit 0\nkubewright: waiting for the webhook mesh.example.com',
    );
    expect([webhooks(), gate()]).toEqual([before, []]);
    expect(tried(CONTROLLER, podIn('shop', 'web'))).toContain(CALLED);
    expect(await webhooksBack([], 1)).toBe('exit 0');
  });
});
