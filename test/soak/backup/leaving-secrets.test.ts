import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { BackupJson } from '../../../src/contract/backup.ts';
import { etcdctl, etcdMembers } from '../../lab-support/etcd.ts';
import { mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { read, readLines } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { needlesOf } from '../../lab-support/secret-needles.ts';
import { filesWith, keysOf } from '../../lab-support/secret-search.ts';
import { clearLab, raiseLab, readClusterFile, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

/** Two control planes are the fewest that can lose their quorum, and of which one can leave. */
const LAB = { name: 'kwleaving', subnet: '10.88.121.0/24', controlPlanes: 2, workers: 0 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const MEMBER = '/var/lib/etcd/member';
const KEPT = '/var/lib/kubewright/kept';
const VOLUME = '/opt/volume/data';
/** etcd's database, its log and its snapshots all have this key. */
const IN_DATABASE = '/registry/configmaps/default/saved';

/** The log goes back to the time before a write, as after a power cut on a disk that had not stored it. */
const WRITE_AFTER_COPY = `cp -a ${MEMBER}/wal /root/wal
${KUBECTL} create configmap last`;
const STOP_WITH_OLD_LOG = `systemctl stop kubelet; pkill -KILL -x kube-apiserver; pkill -TERM -x etcd
timeout 60 sh -c 'while pgrep -x etcd; do sleep 0.2; done'
rm -r ${MEMBER}/wal; mv /root/wal ${MEMBER}/wal`;

describe('a control plane after a restore, a recovery and a rotation', () => {
  const directory = scratchDirectory();
  const [file, identity] = [join(directory, 'cluster.yaml'), join(directory, 'backup.key')];
  const run = (...words: readonly string[]): Promise<Ended> => mustKubewright([...words, '-f', file]);
  const UNVERIFIED = ['--yes', '--no-verify', '--source', 'go'];
  const needles = new Set([IN_DATABASE]);
  let [leaving, other] = [] as unknown as [Machine, Machine];

  async function noteKeys(): Promise<void> {
    for (const { text } of await keysOf(leaving)) for (const needle of needlesOf(text)) needles.add(needle);
  }

  beforeAll(async () => {
    await clearLab(LAB);
    [leaving, other] = (await raiseLab(LAB)) as [Machine, Machine];
    const whole = await readClusterFile(LAB.name);
    // The second control plane first joins in the restore.
    writeFileSync(file, JSON.stringify({ ...whole, spec: { ...whole.spec, nodes: whole.spec.nodes.slice(0, 1) } }));
    await run('apply', ...UNVERIFIED);
    await writeClusterFile(LAB.name, file);
  });
  afterAll(() => clearLab(LAB));

  it('keeps its old keys and data in a restore', async () => {
    await read(leaving, `${KUBECTL} create configmap saved; install -D /etc/kubernetes/admin.conf /root/.kube/config`);
    await read(leaving, `install -D /etc/hostname ${VOLUME}`);
    await noteKeys();
    const key = await generateX25519Identity();
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    const recipient = await identityToRecipient(key);
    const { stdout } = await run(
      'backup',
      'create',
      '--out',
      join(directory, 'backups'),
      '--recipient',
      recipient,
      '--output',
      'json',
    );
    const allowed = ['--allow', `restore=${LAB.name}`, '--allow', `replace=${LAB.name}`];
    await run('restore', (JSON.parse(stdout) as BackupJson).path, '--identity', identity, ...allowed, ...UNVERIFIED);
    expect(await read(leaving, `ls ${KEPT}/before-restore-*/kubernetes/pki/ca.key`)).toContain('ca.key');
  });

  it('continues alone with a database that is ahead of its log', async () => {
    await noteKeys();
    await read(leaving, WRITE_AFTER_COPY);
    await read(leaving, STOP_WITH_OLD_LOG);
    await mustKubewright(['lab', 'cut', `${LAB.name}/${other.name}`]);
    await read(leaving, 'systemctl start kubelet');
    const { stdout, stderr } = await run('recover', '--dead', other.name, '--allow', `recover=${LAB.name}`, '--yes');
    expect(stdout + stderr).toContain('database was ahead of its log');
    expect((await etcdMembers(leaving)).map(({ name }) => name)).toEqual([leaving.name]);
    expect(await etcdctl(leaving, 'get --keys-only /registry/configmaps/default/last')).toContain('last');
  });

  it('keeps all copies when the lost control plane joins again, and in a rotation', async () => {
    await mustKubewright(['lab', 'start', `${LAB.name}/${other.name}`]);
    await run('apply', '--allow', `rejoin=${other.name}`, ...UNVERIFIED);
    await run('rotate', 'encryption-key', '--yes');
    const before = needles.size;
    await noteKeys();
    expect(needles.size).toBeGreaterThan(before);
    expect(await readLines(leaving, `ls ${KEPT}`)).toEqual([
      expect.stringMatching(/^before-restore-/),
      expect.stringMatching(/^etcd-/),
    ]);
  });

  it('has no key and no database after its removal, and keeps its volume', async () => {
    const before = (await filesWith(leaving, [...needles], '/var/lib/kubewright /root')).join('\n');
    for (const place of [
      /kept\/before-restore-.*\/ca\.key/,
      /kept\/etcd-.*\/db/,
      /snapshots\/.*\.db/,
      /\.kube\/config/,
    ])
      expect(before).toMatch(place);
    const { stdout, stderr } = await run('node', 'remove', leaving.name, ...UNVERIFIED);
    expect(stdout + stderr).toMatch(/deletes these copies of secrets on cp-1: .*before-restore-.*etcd-.*\.kube/);
    expect(await filesWith(leaving, [...needles])).toEqual([]);
    await read(leaving, `ls ${VOLUME}`);
    await read(other, `${KUBECTL} get configmap saved last`);
  });
});
