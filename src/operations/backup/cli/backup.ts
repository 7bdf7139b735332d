import { exitWith, type CliContext } from '../../../cli/context.ts';
import type { CommonFlags, FileFlag } from '../../../cli/flags/flags.ts';
import type { SudoFlags } from '../../../cli/flags/login-flags.ts';
import { withFleet } from '../../../cli/run/with-fleet.ts';
import { answer, progressOn, say } from '../../../cli/terminal.ts';
import {
  backupVerdict,
  type BackupCheckJson,
  type BackupJson,
  type SnapshotListJson,
} from '../../../contract/backup.ts';
import { exitCodes } from '../../../errors/codes.ts';
import { quote } from '../../../shell/quote.ts';
import { count } from '../../../util/count.ts';
import { megabytes } from '../../../util/megabytes.ts';
import { lackedVolumeLines } from '../run/lacked-volumes.ts';

export interface BackupFlags extends CommonFlags, FileFlag, SudoFlags {
  readonly out: string;
  readonly recipient?: readonly string[];
  readonly recipientsFile?: string;
}

export async function backup(
  this: CliContext,
  { file, out, recipient = [], recipientsFile, ...sudo }: BackupFlags,
): Promise<void> {
  const { signal } = this.interruption;
  const { backUpCluster, readRecipients } = await this.verbs.backup();
  const recipients = await readRecipients(recipient, recipientsFile, signal);
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    answer(
      this.terminal,
      await backUpCluster({
        loaded,
        fleet,
        directory: out,
        recipients,
        signal,
        onProgress: progressOn(this.terminal),
      }),
      renderBackup,
    );
  });
}

export async function list(this: CliContext, { file, ...sudo }: CommonFlags & FileFlag & SudoFlags): Promise<void> {
  const { listSnapshots } = await this.verbs.backup();
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    const found = await listSnapshots(loaded, fleet, this.interruption.signal);
    answer(this.terminal, found, renderList);
    for (const why of found.silent) say(this.terminal, why);
    if (found.silent.length > 0) exitWith(this, exitCodes.unreachable);
  });
}

export interface VerifyBackupFlags extends CommonFlags {
  readonly identity: string;
  readonly source?: 'go' | 'upstream';
}

export async function verifyBackupFile(
  this: CliContext,
  { identity, source }: VerifyBackupFlags,
  path: string,
): Promise<void> {
  const { verifyBackup } = await this.verbs.backup();
  const check = await verifyBackup({
    path,
    identity,
    source,
    signal: this.interruption.signal,
    onProgress: progressOn(this.terminal),
  });
  answer(this.terminal, check, renderCheck);
  exitWith(this, backupVerdict(check).exitCode);
}

function renderBackup({ path, sizeBytes, etcd, volumes }: BackupJson): string {
  return [
    `${path}: ${megabytes(sizeBytes)}, ${count(etcd.keys, 'key')} of etcd at revision ${etcd.revision}, from ${etcd.node}`,
    ...lackedVolumeLines(volumes),
    'next:',
    `  kubewright backup verify ${quote(path)} --identity KEYFILE`,
    '',
  ].join('\n');
}

function renderList({ snapshots, silent }: SnapshotListJson): string {
  if (snapshots.length === 0) return silent.length === 0 ? 'the control planes have no snapshots of etcd\n' : '';
  const width = Math.max(...snapshots.map(({ name }) => name.length));
  return snapshots
    .map(({ name, time, sizeBytes }) => `${name.padEnd(width)}  ${time}  ${megabytes(sizeBytes)}\n`)
    .join('');
}

function renderCheck({ path, cluster, time, kubernetes, etcd, volumes, checked, unchecked }: BackupCheckJson): string {
  return [
    `${path}: cluster ${cluster} with Kubernetes ${kubernetes} at ${time}, ${count(etcd.keys, 'key')} of etcd at revision ${etcd.revision}`,
    ...checked.map((what) => `  ok           ${what}`),
    ...unchecked.map(({ what, why }) => `  not checked  ${what}: ${why}`),
    ...lackedVolumeLines(volumes),
    '',
  ].join('\n');
}
