import { mkdirSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { backUpCluster } from '../../src/operations/backup/run/back-up-cluster.ts';
import { trySnapshot } from '../../src/operations/backup/run/try-snapshot.ts';
import { verifyBackup } from '../../src/operations/backup/run/verify-backup.ts';
import { listSnapshots } from '../../src/operations/backup/run/node-snapshots.ts';
import { startS3Bench } from '../../src/operations/backup/testing/s3-bench.ts';
import { readClusterFile, type LoadedCluster } from '../../src/app/files/cluster-file.ts';
import type { Fleet } from '../../src/app/fleet/fleet.ts';
import { openBackup } from '../../src/operations/backup/run/restore/open-backup.ts';
import { openSnapshot } from '../../src/operations/backup/run/restore/open-snapshot.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { snapshotListSchema } from '../../src/contract/backup.ts';
import type { Host } from '../../src/hosts/host.ts';
import type { OpenSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { contextOf, type SnapshotSchedule } from '../../src/model/cluster.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { etcdSnapshotFiles } from '../../src/planners/files/etcd-snapshots.ts';
import { snapshotUploadFiles } from '../../src/planners/files/snapshot-uploads.ts';
import { etcdctl } from '../../src/shell/kubectl.ts';
import { PIDS_SHELL } from '../../src/shell/pod-processes.ts';
import { AGE, STATE_DIR, UPLOAD_LOGIN } from '../../src/shell/remote-paths.ts';
import { SNAPSHOT_SHELL } from '../../src/shell/snapshot-shell.ts';
import { RUNNING, certify, fleetOf, kubernetesOf, writeKeys } from '../lab-support/node-with-etcd.ts';
import { program, startHostBench, type HostBench } from '../protocol/host-bench.ts';
import { Daemons } from '../lab-support/daemons.ts';

const { signal } = new AbortController();
const KEYS = 6;

const daemons = new Daemons();
let bench: HostBench;
let opened: OpenSshHosts & { readonly host: Host };
let programs: { readonly etcd: string; readonly etcdctl: string; readonly etcdutl: string };
let age: string;
let port: number;

/** A real etcd member with TLS on this machine's loopback, as on a control plane. */
beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), ['etcd', 'etcdctl', 'etcdutl', 'age'], { signal });
  age = made.get('age')!.path;
  programs = { etcd: made.get('etcd')!.path, etcdctl: made.get('etcdctl')!.path, etcdutl: made.get('etcdutl')!.path };
  bench = await startHostBench();
  program(bench.root, 'etcdctl', `#!/bin/sh\nexec '${programs.etcdctl}' "$@"\n`);
  writeKeys(bench);
  for (const name of ['server', 'healthcheck-client']) certify(bench, name);
  const pki = join(kubernetesOf(bench), 'pki/etcd');
  port = await freePort();
  const [client, peer] = [`https://127.0.0.1:${port}`, `http://127.0.0.1:${await freePort()}`];
  const flags = {
    ...{
      'data-dir': join(bench.root, 'etcd'),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
    },
    ...{ 'initial-advertise-peer-urls': peer, 'initial-cluster': `default=${peer}`, 'log-level': 'error' },
    ...{
      'cert-file': join(pki, 'server.crt'),
      'key-file': join(pki, 'server.key'),
      'trusted-ca-file': join(pki, 'ca.crt'),
      'client-cert-auth': 'true',
    },
  };
  daemons.start(
    programs.etcd,
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
  );
  opened = bench.open();
  await daemons.pollUntil(
    async () =>
      (await onNode(`${etcdctl('endpoint', 'health')} > /dev/null 2>&1 && echo yes; :`)) === '' ? undefined : true,
    { what: 'etcd', deadlineMs: 60_000 },
  );
  const put = etcdctl('put');
  await onNode(
    `for i in $(seq ${KEYS}); do ${put} "/registry/things/$i" value; ` +
      `${put} /registry/counter "$i"; done > /dev/null; ${etcdctl('compact', '5')}`,
  );
});

afterAll(() =>
  daemons.stopAll(async () => {
    await opened[Symbol.asyncDispose]();
    await bench.close();
  }),
);

/** Runs a script on the machine with the paths and the port of this test. */
function onNode(script: string): Promise<string> {
  const [host] = fleetOf(bench, opened.host, port).values();
  return host!.read(script, { signal, timeoutMs: 120_000 });
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port: free } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return free;
}

function clusterFile(): Promise<LoadedCluster> {
  const file = join(bench.root, 'cluster.yaml');
  const nodes = [{ name: 'cp-1', address: '10.0.0.11', role: 'control-plane' }];
  const spec = { kubernetes: { version: defaultVersion }, nodes };
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'demo' }, spec }),
  );
  return readClusterFile(file);
}

it('a backup of a running etcd starts a new one with the same keys, and leaves nothing behind', async () => {
  const key = await generateX25519Identity();
  const identity = join(bench.root, 'backup.key');
  writeFileSync(identity, key);
  const made = await backUpCluster({
    ...{
      loaded: await clusterFile(),
      fleet: fleetOf(bench, opened.host, port),
      directory: join(bench.root, 'backups'),
      signal,
    },
    ...{ recipients: [await identityToRecipient(key)], onProgress: () => undefined },
  });
  expect(made.etcd).toMatchObject({
    node: 'cp-1',
    version: release(defaultVersion).versions.etcd,
    revision: 2 * KEYS + 1,
    keys: KEYS + 1,
    compactRevision: 5,
  });
  expect(made.volumes).toEqual([]);
  expect(readdirSync(bench.layout.stateDir)).toEqual([]);
  const checked = await verifyBackup({ path: made.path, identity, signal, onProgress: () => undefined });
  expect(checked).toMatchObject({
    unchecked: [],
    volumes: [],
    checked: expect.arrayContaining(['the keys in an etcd that started with the snapshot']) as unknown,
  });
  expect(
    [...readdirSync('/dev/shm'), ...readdirSync(tmpdir())].filter((name) =>
      name.startsWith(`kubewright-backup-${process.pid}-`),
    ),
  ).toEqual([]);
});

it('a snapshot that stays on the node can be listed and opened, also when the node has lost its keys', async () => {
  const [etc, name] = [join(bench.root, 'etc/kubewright'), 'cp-1:before-1.37.2-etcd-3.6.8'];
  const moved = (script: string): string =>
    script.replaceAll(STATE_DIR, bench.layout.stateDir).replaceAll('/etc/kubewright', etc);
  /** Each command opens connections of its own. */
  const withNode = async <T>(use: (fleet: Fleet, host: Host) => Promise<T>): Promise<T> => {
    await using own = bench.open();
    const [host] = fleetOf(bench, own.host, port).values() as unknown as readonly [Host];
    const read: Host['read'] = async (script, options) =>
      (await host.read(moved(script), options)).replaceAll(etc, '/etc/kubewright');
    const here: Host = { ...host, read, download: (script, options) => host.download(moved(script), options) };
    return await use(new Map([[toHostId('cp-1'), here]]), here);
  };
  const loaded = await clusterFile();
  const open = (which: string) =>
    withNode((fleet) => openSnapshot({ name: which, loaded, fleet, signal, onProgress: () => undefined }));
  const keys = join(etc, 'api-server/encryption.json');
  mkdirSync(join(etc, 'api-server'), { recursive: true });
  writeFileSync(keys, 'keys of that time');
  const save = `umask 077\n${PIDS_SHELL}\n${SNAPSHOT_SHELL}\nkw_snapshot ${name.slice('cp-1:'.length)}`;
  expect(await withNode((_fleet, host) => host.read(save, { signal, timeoutMs: 120_000 }))).toBe('');
  const { snapshots, silent } = snapshotListSchema.parse(
    await withNode((fleet) => listSnapshots(loaded, fleet, signal)),
  );
  expect([snapshots.map((snapshot) => snapshot.name), silent]).toEqual([[name], []]);
  const key = readFileSync(join(kubernetesOf(bench), 'pki/ca.key'));
  await using first = await open(name);
  renameSync(kubernetesOf(bench), `${kubernetesOf(bench)}-aside`);
  writeFileSync(keys, 'later keys');
  try {
    await using second = await open(name);
    expect(second.id).toBe(first.id);
    expect(second.files.get('pki/ca.key')).toEqual(key);
    expect(second.files.get('encryption/etc/kubewright/api-server/encryption.json')?.toString()).toBe(
      'keys of that time',
    );
    await expect(open('cp-1:another')).rejects.toMatchObject({ code: 'usage', details: [name] });
  } finally {
    renameSync(`${kubernetesOf(bench)}-aside`, kubernetesOf(bench));
  }
});

it('a control plane encrypts its snapshot and uploads it. verify and restore accept it like any backup', async () => {
  await using store = await startS3Bench();
  Object.assign(process.env, store.env);
  const key = await generateX25519Identity();
  const [identity, etc] = [join(bench.root, 'upload.key'), join(bench.root, 'etc/kubewright')];
  writeFileSync(identity, key);
  mkdirSync(join(etc, 'api-server'), { recursive: true });
  writeFileSync(join(etc, 'api-server/encryption.json'), 'keys of that time');
  writeFileSync(
    join(bench.root, 'upload-login'),
    `${store.env['AWS_ACCESS_KEY_ID']}\n${store.env['AWS_SECRET_ACCESS_KEY']}\n`,
  );
  const { cluster } = await clusterFile();
  const upload = {
    address: 's3://backups',
    url: `${store.env['AWS_ENDPOINT_URL']}/backups`,
    region: 'us-east-1',
    recipients: [await identityToRecipient(key)],
  };
  const schedule = { everyHours: 1, keep: 2, upload } as unknown as SnapshotSchedule;
  const [take, send] = [
    etcdSnapshotFiles(schedule, 'cp-1')[0]!.text,
    snapshotUploadFiles(contextOf(cluster, cluster.nodes[0]!), schedule.upload!)[0]!.text,
  ];
  const moved = (script: string): string =>
    script
      .replaceAll(STATE_DIR, bench.layout.stateDir)
      .replaceAll(UPLOAD_LOGIN, join(bench.root, 'upload-login'))
      .replaceAll(/(?<!encryption)\/etc\/kubewright\/api-server/g, join(etc, 'api-server'))
      .replaceAll(AGE, age);
  await onNode(`set -- once 2 cp-1\n${moved(take)}`);
  await onNode(`set -- once ${upload.url} ${upload.region} demo cp-1 -r ${upload.recipients[0]}\n${moved(send)}`);
  const [object = ''] = store.requests.filter((line) => line.startsWith('PUT '));
  const path = object.replace('PUT /', 's3://');
  expect(path).toMatch(/^s3:\/\/backups\/demo-\d{4}-\d\d-\d\dT\d{6}Z-cp-1\.tar\.age$/);
  const checked = await verifyBackup({ path, identity, signal, onProgress: () => undefined });
  expect(checked).toMatchObject({
    kubernetes: RUNNING,
    etcd: { node: 'cp-1', revision: 2 * KEYS + 1, keys: KEYS + 1, compactRevision: 5 },
    unchecked: [],
  });
  await using opened = await openBackup({ path, identity, signal, onProgress: () => undefined });
  expect(opened.files.get('encryption/etc/kubewright/api-server/encryption.json')?.toString()).toBe(
    'keys of that time',
  );
});

it('a snapshot that has other keys than the cluster had, or is none, is found out', async () => {
  const snapshot = join(bench.root, 'snapshot.db');
  await onNode(`${etcdctl('snapshot', 'save')} ${snapshot} > /dev/null 2>&1`);
  const expected = {
    node: 'cp-1',
    version: '',
    clusterId: '',
    revision: 2 * KEYS + 1,
    keys: KEYS + 2,
    hash: 1,
    compactRevision: 5,
  };
  const differences = async (name: string): Promise<readonly string[]> => {
    const folder = join(bench.root, name);
    mkdirSync(folder);
    return trySnapshot({ programs, folder, snapshot, expected, signal });
  };
  expect(await differences('other')).toEqual([
    `revision ${2 * KEYS + 1} has ${KEYS + 1} keys after the restore, and had ${KEYS + 2} in the cluster`,
    `the keys of revision ${2 * KEYS + 1} have another hash after the restore than in the cluster`,
  ]);
  writeFileSync(snapshot, readFileSync(snapshot).fill(1, 9000, 9100));
  expect(await differences('damaged')).toEqual([expect.stringContaining('etcdutl cannot restore the snapshot')]);
});
