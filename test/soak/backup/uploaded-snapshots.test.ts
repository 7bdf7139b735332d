import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startS3Bench, type S3Bench } from '../../../src/operations/backup/testing/s3-bench.ts';
import type { BackupCheckJson } from '../../../src/contract/backup.ts';
import type { StatusJson, StatusNodeJson } from '../../../src/contract/status.ts';
import { gatewayOf } from '../../../src/lab/lab-addresses.ts';
import { SNAPSHOT_UPLOADS_UNIT } from '../../../src/facts/etcd-snapshots.ts';
import { AGE, SNAPSHOT_DIR, SNAPSHOT_ETCD, UPLOAD_LOGIN } from '../../../src/shell/remote-paths.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { keysOf, leaksOn } from '../../lab-support/secret-search.ts';
import { UPLOAD_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const BUCKET = 's3://backups/prod';
const UPLOADED_WITHIN_MS = 300_000;

/** A control plane that uploads its snapshots to an object store next to the lab. */
describe('scheduled snapshots', () => {
  const scratch = scratchDirectory();
  const [clusterFile, identity, secretFile] = ['cluster.yaml', 'backup.key', 's3-secret'].map((name) =>
    join(scratch, name),
  ) as [string, string, string];
  const since = Math.floor(Date.now() / 1000);
  let machine: Machine;
  let store: S3Bench;

  const apply = () => mustKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile], { env: store.env });
  const secretIs = (secret = store.env['AWS_SECRET_ACCESS_KEY'] ?? ''): void =>
    writeFileSync(secretFile, `${secret}\n`, { mode: 0o600 });
  /** Waits until `status` shows this about the control plane. */
  const untilStatus = <T>(what: string, seen: (node: StatusNodeJson) => T | undefined): Promise<T> =>
    pollUntil(
      async () => {
        const { nodes } = JSON.parse(
          (await mustKubewright(['status', '-f', clusterFile, '-o', 'json'])).stdout,
        ) as StatusJson;
        return nodes.map(seen)[0];
      },
      { what, deadlineMs: UPLOADED_WITHIN_MS },
    );

  beforeAll(async () => {
    await clearLab(UPLOAD_LAB);
    [machine] = (await raiseLab(UPLOAD_LAB)) as [Machine];
    store = await startS3Bench(gatewayOf(UPLOAD_LAB.subnet));
    const key = await generateX25519Identity();
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    secretIs();
    const upload = {
      to: BUCKET,
      endpoint: store.env['AWS_ENDPOINT_URL'],
      recipients: [await identityToRecipient(key)],
      credentials: { secretAccessKey: { fromFile: 's3-secret' } },
    };
    await writeClusterFile(UPLOAD_LAB.name, clusterFile, {}, { backup: { everyHours: 1, keep: 2, upload } });
    await apply();
  });

  afterAll(async () => {
    await clearLab(UPLOAD_LAB);
    await store[Symbol.asyncDispose]();
  });

  it('reach the object store, where backup verify accepts them', async () => {
    const { name } = await untilStatus('the first upload', ({ lastUpload }) => lastUpload);
    const { stdout } = await mustKubewright(
      ['backup', 'verify', `${BUCKET}/${name}`, '--identity', identity, '-o', 'json'],
      { env: store.env },
    );
    expect(JSON.parse(stdout) as BackupCheckJson).toMatchObject({
      cluster: UPLOAD_LAB.name,
      etcd: { node: machine.name },
      unchecked: [],
    });
    expect((await mustKubewright(['status', '-f', clusterFile])).stdout).toMatch(
      /uploads to s3:\/\/backups\/prod: the last good one is of \d+[sm] ago, [\d.]+ MB from cp-1/,
    );
  });

  it('keep their access key if the new one does not work', async () => {
    const stored = await read(machine, `sha256sum ${UPLOAD_LOGIN}`);
    secretIs('revoked-access-key');
    await expect(apply()).rejects.toThrow('the object store answered 403 SignatureDoesNotMatch');
    expect(await read(machine, `sha256sum ${UPLOAD_LOGIN}`)).toBe(stored);
  });

  it('say why they do not, and do as soon as the access key is right again', async () => {
    // For the node, this is the same as a key that the store has revoked.
    await read(machine, `sed -i '2s/^/x/' ${UPLOAD_LOGIN}`);
    await read(machine, `${SNAPSHOT_ETCD} once 2 ${machine.name}`);
    expect(await untilStatus('the failure', ({ failedUpload }) => failedUpload)).toMatchObject({
      why: 'the object store answered 403 SignatureDoesNotMatch',
    });
    const before = store.requests.length;
    secretIs();
    await apply();
    await read(machine, `systemctl restart ${SNAPSHOT_UPLOADS_UNIT}`);
    await untilStatus('the next upload', ({ failedUpload }) => (failedUpload === undefined ? true : undefined));
    expect(store.requests.length).toBeGreaterThan(before);
  });

  it('leave no secret in a log, a journal or a file that others may read', async () => {
    const secrets = [
      ...(await keysOf(machine)).map(({ text }) => text.split('\n')[1] ?? text),
      'revoked-access-key',
      store.env['AWS_SECRET_ACCESS_KEY'] ?? '',
    ];
    const leaks = await leaksOn(machine, secrets, since);
    // Snapshots that stay on the node have the keys of the cluster next to them. Only root can read them.
    expect(leaks.filter((place) => !place.includes(`${SNAPSHOT_DIR}/etcd-`))).toEqual([]);
    expect(await read(machine, `stat -c %a ${UPLOAD_LOGIN}; ls ${SNAPSHOT_DIR} | grep -c upload`)).toBe('600\n1\n');
  });

  it('end without a trace of the program and the access key when the file no longer asks for them', async () => {
    await writeClusterFile(UPLOAD_LAB.name, clusterFile, {}, { backup: { everyHours: 1, keep: 2 } });
    await apply();
    expect(
      await read(
        machine,
        `ls ${AGE} ${UPLOAD_LOGIN} 2> /dev/null; ` +
          `systemctl is-active ${SNAPSHOT_UPLOADS_UNIT}; ls ${SNAPSHOT_DIR}/*.db | wc -l`,
      ),
    ).toBe('inactive\n2\n');
  });
});
