import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { expect } from 'vitest';
import type { BackupCheckJson, BackupJson } from '../../../../src/contract/backup.ts';
import type { StatusJson } from '../../../../src/contract/status.ts';
import { etcdMembers, GARBLE_ETCD } from '../../etcd.ts';
import { mustKubewright } from '../../kubewright.ts';
import { read } from '../../on-machine.ts';
import { needlesOf } from '../../secret-needles.ts';
import { leaksOn } from '../../secret-search.ts';
import { secretsOf } from '../common-checks.ts';
import { KUBECTL, type LivingCluster } from '../living-cluster.ts';
import type { Operation, Turn } from '../operation.ts';
import { nodeNames, power } from './nodes.ts';

/** Small enough to fill in a minute. */
export const QUOTA_BYTES = 96 * 1024 ** 2;
/** Writes ConfigMaps of almost 1 MB under the same name. The old ones stay in etcd until it is compacted. */
const FILL = `${KUBECTL} -n life create configmap big; head -c 700000 /dev/urandom | base64 -w0 > /run/big
for i in $(seq 400); do
  printf '{"data":{"big":"%s%s"}}' "$i" "$(cat /run/big)" > /run/patch
  ${KUBECTL} -n life patch configmap big --patch-file /run/patch 2> /run/complaint > /dev/null && continue
  grep -q 'database space exceeded' /run/complaint && exit 0
done
cat /run/complaint; exit 1`;

export const defragment: Operation = {
  name: 'defragment etcd, which is full',
  command: 'etcd defrag',
  prepare: async (cluster) => {
    await cluster.onControlPlane(FILL);
    // Otherwise the next write copies its page, which frees more than a hundredth of this small quota again.
    await cluster.kubectl('-n life delete configmap big --wait=false');
    expect((await cluster.start(['audit']).ended).stdout).toContain('kubewright etcd defrag');
    return {
      words: ['--yes'],
      stops: 'API',
      check: async () => {
        const { etcd } = await cluster.json<StatusJson>('status');
        expect(etcd.flatMap(({ alarms }) => alarms)).toEqual([]);
        for (const { database } of etcd) expect(database?.sizeBytes).toBeLessThan(QUOTA_BYTES / 2);
      },
    };
  },
};

const identityOf = ({ directory }: LivingCluster): string => join(directory, 'backup.key');

/** No log and no readable file of a node has one of the cluster's keys. Snapshots have keys next to them. */
async function expectNoLeaks(cluster: LivingCluster, sinceMs: number): Promise<void> {
  const needles = [...new Set((await secretsOf(cluster)).flatMap(({ text }) => needlesOf(text)))];
  for (const { machine } of cluster.nodes) {
    const leaks = await leaksOn(machine, needles, Math.floor(sinceMs / 1000));
    expect(leaks.filter((place) => !/\/var\/lib\/kubewright\/(snapshots|kept)\//.test(place))).toEqual([]);
  }
}

export const backUp: Operation = {
  name: 'take a backup',
  command: 'backup create',
  isInterruptible: false,
  prepare: async (cluster) => {
    const key = await generateX25519Identity();
    writeFileSync(identityOf(cluster), `${key}\n`, { mode: 0o600 });
    await cluster.kubectl('-n life create secret generic saved --from-literal=word=xyzzy');
    const atMs = Date.now();
    return {
      words: ['--out', join(cluster.directory, 'backups'), '--recipient', await identityToRecipient(key)],
      check: async ({ stdout }) => {
        const { path } = JSON.parse(stdout) as BackupJson;
        cluster.note({ backup: { path, atMs } });
        const verified = await mustKubewright([
          'backup',
          'verify',
          path,
          '--identity',
          identityOf(cluster),
          '-o',
          'json',
        ]);
        expect((JSON.parse(verified.stdout) as BackupCheckJson).unchecked).toEqual([]);
        await expectNoLeaks(cluster, atMs);
      },
    };
  },
};

/** Changes the cluster, and expects that a restore undoes that. */
async function restoring(cluster: LivingCluster, flags: readonly string[], more: () => Promise<void>): Promise<Turn> {
  const { path, atMs } = cluster.notes['backup'] as { readonly path: string; readonly atMs: number };
  await cluster.kubectl('-n life delete secret saved', 'create namespace later');
  const beganMs = Date.now();
  return {
    words: [path, '--identity', identityOf(cluster), '--allow', `restore=${cluster.name}`, ...flags, '--yes'],
    stops: 'everything',
    losesWritesSinceMs: atMs,
    check: async () => {
      const asked = [`-n life get secret saved -o 'jsonpath={.data.word}'`, 'get namespace later --ignore-not-found'];
      expect(await cluster.kubectl(...asked)).toBe(btoa('xyzzy'));
      await expectNoLeaks(cluster, beganMs);
      await more();
    },
  };
}

export const restoreInPlace: Operation = {
  name: 'restore the backup on the same machines',
  after: [backUp],
  command: 'restore',
  prepare: (cluster) =>
    restoring(cluster, ['--allow', `replace=${cluster.name}`], async () => {
      const kept = 'cd /var/lib/kubewright/kept; stat -c %a before-restore-*; ls before-restore-*/member/snap/db';
      for (const said of await cluster.onEach(cluster.controlPlanes, kept)) expect(said).toMatch(/^700\n[^]*\/db$/);
    }),
};

export const restoreElsewhere: Operation = {
  name: 'restore the backup on other machines, one of them with the name of an old node',
  after: [backUp],
  command: 'restore',
  prepare: async (cluster) => {
    const old = cluster.nodes;
    const spares = [...(await cluster.spares('control-plane')), ...(await cluster.spares('worker'))];
    const turn = await restoring(cluster, [], async () => {
      expect(await nodeNames(cluster)).toEqual(cluster.nodes.map(({ name }) => name).toSorted());
      const proxies = await cluster.onEach(cluster.nodes, 'cat /etc/kubewright/api-proxy.cfg');
      for (const { address } of old) expect(proxies.join()).not.toContain(`${address}:`);
    });
    for (const { machine } of old) await power('cut', machine);
    const [first, ...others] = await cluster.entriesOf(spares.map(({ name }) => name));
    cluster.edit((spec) => Object.assign(spec, { nodes: [{ ...first, name: old[0]!.name }, ...others] }));
    return turn;
  },
};

export const recover: Operation = {
  name: 'recover from the loss of two control planes',
  leaves: 'one member',
  command: 'recover',
  prepare: async (cluster, draw) => {
    const [survivor, dead, damaged] = draw.shuffled('survivor', cluster.controlPlanes);
    // The survivor may not have heard of the last writes.
    const losesWritesSinceMs = Date.now() - 5000;
    await power('cut', dead!.machine);
    await read(damaged!.machine, GARBLE_ETCD);
    cluster.note({ dead: dead!.name });
    return {
      words: ['--dead', dead!.name, '--allow', `recover=${cluster.name}`, '--yes'],
      stops: 'everything',
      losesWritesSinceMs,
      check: async () => {
        expect((await etcdMembers(survivor!.machine)).map(({ name }) => name)).toEqual([survivor!.name]);
        const flags = 'ls /var/lib/kubewright/kept/*/member/snap/db && tr "\\0" " " < /proc/$(pidof etcd)/cmdline';
        expect(await read(survivor!.machine, flags)).not.toContain('force');
      },
    };
  },
};

export const rejoinLost: Operation = {
  name: 'join the lost control planes again',
  needs: 'one member',
  command: 'apply',
  prepare: async (cluster) => {
    const dead = cluster.notes['dead'] as string;
    await power('start', cluster.machine(dead));
    return {
      words: ['--allow', `rejoin=${dead}`, '--yes'],
      // A second member stops the API until it has started.
      stops: 'API',
      check: () => cluster.must('audit'),
    };
  },
};
