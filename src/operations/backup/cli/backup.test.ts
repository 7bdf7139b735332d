import { expect, it } from 'vitest';
import { backupCheckJson, backupJson, snapshotListJson } from '../../../contract/backup.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { plannedWorld } from '../../../cli/testing/planned-cluster.ts';
import type { FakeVerbs } from '../../../app/testing/fake-verbs.ts';

const facts = {
  cluster: 'demo',
  time: '2026-01-31T12:00:00.000Z',
  kubernetes: '1.36.3',
  authority: 'a'.repeat(64),
  etcd: { node: 'cp-2', version: '3.6.8', clusterId: 'c', revision: 900, keys: 321, hash: 1, compactRevision: 5 },
};

/** Fake verbs that record their arguments. */
function worldOf(asked: unknown[]): FakeVerbs {
  return {
    ...plannedWorld().verbs,
    backup: async () => ({
      readRecipients: async (named, file) => [...named, `in ${file ?? 'no file'}`],
      backUpCluster: async ({ directory, recipients }) => {
        asked.push({ directory, recipients });
        return backupJson({ path: `${directory}/my demo.tar.age`, sizeBytes: 12_345_678, ...facts });
      },
      listSnapshots: async () =>
        snapshotListJson({
          snapshots: [
            {
              name: 'cp-3:before-1.37.2-etcd-3.6.8',
              node: 'cp-3',
              time: '2026-01-30T12:00:00.000Z',
              sizeBytes: 12_345_678,
            },
            {
              name: 'cp-1:etcd-2026-01-31T120000Z',
              node: 'cp-1',
              time: '2026-01-31T12:00:00.000Z',
              sizeBytes: 23_456_789,
            },
          ],
          silent: ['cp-2: no route to host'],
        }),
      verifyBackup: async ({ path, identity }) => {
        asked.push({ path, identity });
        return backupCheckJson({
          path,
          ...facts,
          volumes: [{ name: 'pvc-1', claim: 'shop/db' }],
          checked: ['the digest of every file'],
          unchecked: [{ what: 'whether etcd starts', why: 'there is none' }],
        });
      },
    }),
  };
}

it('a backup says what it holds and how to check it', async () => {
  const asked: unknown[] = [];
  const run = await runOnBench(
    ['backup', '-o', 'b', '--recipient', 'age1x', '--recipient', 'age1y', '--recipients-file', 'f'],
    { verbs: worldOf(asked) },
  );
  expect(asked).toEqual([{ directory: 'b', recipients: ['age1x', 'age1y', 'in f'] }]);
  expect(run).toMatchObject({ exitCode: 0, stderr: '' });
  expect(run.stdout).toMatchInlineSnapshot(`
    "b/my demo.tar.age: 12.3 MB, 321 keys of etcd at revision 900, from cp-2
    next:
      kubewright backup verify 'b/my demo.tar.age' --identity KEYFILE
    "
  `);
});

it('a check fails for what it could not check, and needs no cluster file', async () => {
  const asked: unknown[] = [];
  const { backup } = worldOf(asked);
  const run = await runOnBench(['backup', 'verify', 'b/x.tar.age', '--identity', 'k'], {
    verbs: { ...(backup !== undefined && { backup }) },
  });
  expect(asked).toEqual([{ path: 'b/x.tar.age', identity: 'k' }]);
  expect(run).toMatchObject({ exitCode: 4, stderr: '' });
  expect(run.stdout).toMatchInlineSnapshot(`
    "b/x.tar.age: cluster demo with Kubernetes 1.36.3 at 2026-01-31T12:00:00.000Z, 321 keys of etcd at revision 900
      ok           the digest of every file
      not checked  whether etcd starts: there is none
    the backup lacks the data of 1 PersistentVolume: shop/db (pvc-1)
    "
  `);
});

it('a complete check passes', async () => {
  const verbs = await worldOf([]).backup!();
  const verifyBackup: NonNullable<typeof verbs.verifyBackup> = async (request) => {
    const { ok: _ok, ...check } = await verbs.verifyBackup!(request);
    return backupCheckJson({ ...check, unchecked: [] });
  };
  const run = await runOnBench(['backup', 'verify', 'b/x.tar.age', '--identity', 'k', '-o', 'json'], {
    verbs: { backup: async () => ({ ...verbs, verifyBackup }) },
  });
  expect([run.exitCode, JSON.parse(run.stdout)]).toMatchObject([0, { ok: true }]);
});

it('a list does not say that there are no snapshots if a control plane did not answer', async () => {
  const verbs = worldOf([]);
  const silent = {
    ...verbs,
    backup: async () => ({
      ...(await verbs.backup!()),
      listSnapshots: async () => snapshotListJson({ snapshots: [], silent: ['cp-2: no route to host'] }),
    }),
  };
  expect(await runOnBench(['backup', 'list'], { verbs: silent })).toMatchObject({
    exitCode: 4,
    stdout: '',
    stderr: 'cp-2: no route to host\n',
  });
});

it('-o is a folder here', async () => {
  expect(await runOnBench(['backup', '-o', 'json', '--recipient', 'age1x'])).toMatchObject({
    exitCode: 2,
    stdout: expect.stringContaining('For JSON, write --output json') as string,
  });
});

it('a list shows the names for restore, and says which control planes are missing', async () => {
  const run = await runOnBench(['backup', 'list'], { verbs: worldOf([]) });
  expect(run).toMatchObject({ exitCode: 4, stderr: expect.stringContaining('cp-2: no route to host') as string });
  expect(run.stdout).toMatchInlineSnapshot(`
    "cp-3:before-1.37.2-etcd-3.6.8  2026-01-30T12:00:00.000Z  12.3 MB
    cp-1:etcd-2026-01-31T120000Z   2026-01-31T12:00:00.000Z  23.5 MB
    "
  `);
});
