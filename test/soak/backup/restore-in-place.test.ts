import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { BackupJson } from '../../../src/contract/backup.ts';
import { getNodes } from '../../lab-support/attempts.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { keepFigures } from '../../lab-support/figures.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import type { Machine } from '../../lab-support/test-lab.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s';
const IMAGE = release(defaultVersion).images.pause;

/** Each test continues with the cluster of the test before. */
describe('a backup replaces the cluster on its machines', () => {
  const scratch = scratchDirectory();
  const [file, identity] = ['cluster.yaml', 'backup.key'].map((name) => join(scratch, name)) as [string, string];
  let machines: readonly Machine[] = [];
  let backup = '';
  const on = (name: string, ...commands: readonly string[]): Promise<string> =>
    read(
      machines.find((machine) => machine.name === name)!,
      commands.map((words) => `${KUBECTL} ${words}`).join('\n'),
    );

  beforeAll(async () => {
    machines = await startSavedCluster(file);
    await on(
      'cp-1',
      'create namespace shop',
      'create -n shop secret generic password --from-literal=word=xyzzy',
      `create -n shop deployment web --image=${IMAGE} --replicas=2`,
    );
    const key = await generateX25519Identity();
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    const made = await mustKubewright([
      'backup',
      '--out',
      join(scratch, 'backups'),
      '--recipient',
      await identityToRecipient(key),
      '-f',
      file,
      '--output',
      'json',
    ]);
    backup = (JSON.parse(made.stdout) as BackupJson).path;
    await on(
      'cp-2',
      'delete -n shop secret password',
      'create namespace later',
      `create -n later deployment unknown --image=${IMAGE}`,
      'rollout status -n later deployment unknown --timeout=60s',
    );
  });

  afterAll(stopSavedCluster);

  const restore = (): readonly string[] => [
    'restore',
    backup,
    '--identity',
    identity,
    '-f',
    file,
    '--yes',
    '--allow',
    `restore=${SAVED_LAB.name}`,
  ];

  it('only if the user names the cluster', async () => {
    const { exitCode, stderr } = await kubewright(restore());
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 5,
      stderr: expect.stringContaining(`--allow replace=${SAVED_LAB.name}`) as string,
    });
    expect((await getNodes(machines[0]!)).isGood).toBe(true);
  });

  it('with its objects, and without anything from after it', async () => {
    const ended = await kubewright([...restore(), '--allow', `replace=${SAVED_LAB.name}`]);
    expect(ended, `${ended.stdout}\n${ended.stderr}`).toMatchObject({ exitCode: 0 });
    keepFigures('restore-in-place', { seconds: Math.round(ended.seconds) });
    expect(ended.stdout + ended.stderr).toContain('later/unknown-');
    expect(await on('cp-3', `get -n shop secret password -o 'jsonpath={.data.word}' | base64 -d`)).toBe('xyzzy');
    expect(await on('cp-3', 'get namespace later --ignore-not-found')).toBe('');
    await on('cp-3', 'rollout status -n shop deployment web --timeout=90s');
    const pods = await askEach(machines, (machine) => read(machine, 'crictl pods --state ready'));
    expect([...pods.values()].join('')).not.toContain('unknown-');
    expect((await etcdMembers(machines[0]!)).map(({ name }) => name)).toEqual(['cp-1', 'cp-2', 'cp-3']);
  });

  it('and keeps the data of before', async () => {
    const kept = await askEach(machines, (machine) =>
      read(
        machine,
        'cd /var/lib/kubewright; ' +
          'ls kept/*/member/snap/db kept/*/kubernetes/pki/ca.crt snapshots/*.db 2> /dev/null; stat -c %a kept/*; :',
      ),
    );
    const lines = [...kept.values()].map((text) =>
      text
        .replaceAll(/before-restore-[\dTZ-]+/g, 'X')
        .split('\n')
        .filter((line) => line !== ''),
    );
    const ofControlPlane = ['kept/X/kubernetes/pki/ca.crt', 'kept/X/member/snap/db'];
    expect(lines).toEqual([
      [...ofControlPlane, 'snapshots/X.db', '700'],
      [...ofControlPlane, '700'],
      [...ofControlPlane, '700'],
      ['kept/X/kubernetes/pki/ca.crt', '700'],
    ]);
  });

  it('and verify, plan and audit find nothing', async () => {
    for (const words of [['verify'], ['plan', '--exit-code'], ['audit']]) {
      const ended = await kubewright([...words, '-f', file]);
      expect(ended, `${words.join(' ')}: ${ended.stdout}\n${ended.stderr}`).toMatchObject({ exitCode: 0 });
    }
  });
});
