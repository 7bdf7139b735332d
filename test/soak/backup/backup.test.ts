import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { BackupCheckJson, BackupJson } from '../../../src/contract/backup.ts';
import type { CertificateListJson } from '../../../src/contract/certificate-list.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { keysOf, leaksOn } from '../../lab-support/secret-search.ts';
import { journalDirectory, type Machine } from '../../lab-support/test-lab.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const MANIFESTS = '/etc/kubernetes/manifests';
const SETTLED_WITHIN_MS = 180_000;
/** Spread over the time that a backup takes. */
const KILLED_AFTER_MS = [500, 1000, 1500, 2000, 3000, 4000];
/**
 * Files that have lost their name, but are still open, and any file that begins like a database of etcd elsewhere than
 * in its own directory. containerd has one of that format.
 */
const SNAPSHOTS_LEFT = `{ find /proc/[0-9]*/fd -lname '/var/lib/kubewright/* (deleted)' 2> /dev/null
find /var/lib/kubewright /run /tmp /var/tmp /root -xdev -type f ! -path '/run/containerd/*.bolt/*' -size +15k -exec sh \
-c 'for f; do [ "$(od -An -tx4 -j16 -N4 "$f" | tr -d " ")" = ed0cdaed ] && echo "$f"; done' sh {} + ; } | head -n 5; :`;

/** Backups while clients use the cluster, after kubewright was killed, and while no API server answers. */
describe('a backup', () => {
  const scratch = scratchDirectory();
  const [clusterFile, backups, identity] = ['cluster.yaml', 'backups', 'backup.key'].map((name) =>
    join(scratch, name),
  ) as [string, string, string];
  let machines: readonly Machine[] = [];
  let words: readonly string[] = [];

  beforeAll(async () => {
    machines = (await startSavedCluster(clusterFile)).filter(({ role }) => role === 'control-plane');
    const key = await generateX25519Identity();
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    words = [
      'backup',
      '--out',
      backups,
      '--recipient',
      await identityToRecipient(key),
      '-f',
      clusterFile,
      '--output',
      'json',
    ];
  });

  afterAll(stopSavedCluster);

  const backUp = async (): Promise<BackupJson> => JSON.parse((await mustKubewright(words)).stdout) as BackupJson;
  const verify = async (path: string): Promise<BackupCheckJson> =>
    JSON.parse(
      (await mustKubewright(['backup', 'verify', path, '--identity', identity, '-o', 'json'])).stdout,
    ) as BackupCheckJson;
  const left = async (): Promise<readonly string[]> =>
    [...(await askEach(machines, (machine) => read(machine, SNAPSHOTS_LEFT))).values()].map((lines) => lines.trim());

  it('of a cluster that is written to can be restored, and shows no secret anywhere', async () => {
    const since = Math.floor(Date.now() / 1000);
    const secrets = (await Promise.all(machines.map(keysOf))).flat().map(({ text }) => text.split('\n')[1] ?? text);
    let isDone = false;
    const writing = read(
      machines[0]!,
      `for i in $(seq 1 60); do ${KUBECTL} create configmap c-$i --from-literal=word=word-$i; done > /dev/null`,
    ).finally(() => (isDone = true));
    const made: BackupJson[] = [];
    while (!isDone) made.push(await backUp());
    await writing;
    for (const { path } of made) expect(await verify(path)).toMatchObject({ cluster: SAVED_LAB.name, unchecked: [] });
    expect(await left()).toEqual(machines.map(() => ''));
    for (const machine of machines) expect(await leaksOn(machine, secrets, since)).toEqual([]);
    const files = [backups, ...[journalDirectory(SAVED_LAB.name)].filter(existsSync)].flatMap((folder) =>
      readdirSync(folder).map((name) => join(folder, name)),
    );
    for (const file of files) expect(secrets.filter((secret) => readFileSync(file).includes(secret))).toEqual([]);
  });

  it.each(KILLED_AFTER_MS)(
    'that is killed after %d ms leaves no snapshot on any node, and the next one works',
    async (ms) => {
      const { child, ended } = startKubewright(words);
      AbortSignal.timeout(ms).addEventListener('abort', () => child.kill('SIGKILL'));
      await ended;
      // Scripts on the nodes end by themselves when nothing reads their output.
      await pollUntil(async () => ((await left()).every((lines) => lines === '') ? true : undefined), {
        what: 'the nodes to drop the snapshot',
        deadlineMs: SETTLED_WITHIN_MS,
      });
      expect((await verify((await backUp()).path)).unchecked).toEqual([]);
    },
  );

  it('and the list of certificates need no API server', async () => {
    await askEach(machines, (machine) => read(machine, `mv ${MANIFESTS}/kube-apiserver.yaml /root/`));
    const running = async (): Promise<string> =>
      [...(await askEach(machines, (machine) => read(machine, 'pgrep -x kube-apiserver || :'))).values()]
        .join('')
        .trim();
    await pollUntil(async () => ((await running()) === '' ? true : undefined), {
      what: 'the API servers to end',
      deadlineMs: SETTLED_WITHIN_MS,
    });
    const { stdout } = await mustKubewright(['certs', '-f', clusterFile, '-o', 'json']);
    const { certificates, missing, unknown } = JSON.parse(stdout) as CertificateListJson;
    expect({ missing, unknown }).toEqual({ missing: [], unknown: [] });
    for (const { name } of machines)
      expect(certificates.filter(({ node }) => node === name).length).toBeGreaterThan(12);
    expect((await verify((await backUp()).path)).unchecked).toEqual([]);
    await askEach(machines, (machine) => read(machine, `mv /root/kube-apiserver.yaml ${MANIFESTS}/`));
  });
});
