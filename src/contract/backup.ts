import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';
import { verdictOf, type ReportVerdict } from './report.ts';

const digest = z.string().regex(/^[0-9a-f]{64}$/);

const etcd = z.strictObject({
  node: z.string().describe('control plane whose etcd member made the snapshot'),
  version: z.string(),
  clusterId: z.string().describe('hexadecimal'),
  revision: z
    .int()
    .describe(
      'the snapshot has at least this revision. The next three fields are what the running member answered for it',
    ),
  keys: z.int(),
  hash: z.int().describe('HashKV of etcd'),
  compactRevision: z.int(),
});

const facts = {
  cluster: z.string(),
  time: z.iso.datetime(),
  kubernetes: z.string(),
  authority: digest.describe("sha256 of the file with the cluster's CA. It tells clusters apart"),
  etcd,
};

const volumes = z
  .array(z.strictObject({ name: z.string(), claim: z.string().describe('`NAMESPACE/NAME`') }))
  .readonly()
  .optional()
  .describe('the PersistentVolumes that have or had a claim. The backup lacks their data. Absent if they are unknown');

const file = z.object({
  path: z.string().describe('in the archive'),
  sizeBytes: z.int(),
  sha256: digest,
  source: z.string().optional().describe('path on a control plane'),
});

/** The first file in the archive of a backup. Ignores fields that a later version may have added. */
export const backupManifestSchema = z.object({
  ...headerOf('BackupManifest'),
  ...facts,
  etcd: z.object(etcd.shape),
  files: z.array(file).readonly().describe('in the order of the archive'),
});

export type BackupManifestJson = z.infer<typeof backupManifestSchema>;
export type BackupFileJson = BackupManifestJson['files'][number];

/** The answer of `backup`. */
export const backupSchema = z.strictObject({
  ...headerOf('Backup'),
  path: z.string(),
  sizeBytes: z.int(),
  ...facts,
  volumes,
});

export type BackupJson = z.infer<typeof backupSchema>;
export type LackedVolumeJson = NonNullable<BackupJson['volumes']>[number];

/** The answer of `backup verify`. */
export const backupCheckSchema = z.strictObject({
  ...headerOf('BackupCheck'),
  ok: z.boolean().describe('false if something could not be checked'),
  path: z.string(),
  ...facts,
  volumes,
  checked: z.array(z.string()).readonly().describe('what was checked and is right'),
  unchecked: z
    .array(z.strictObject({ what: z.string(), why: z.string() }))
    .readonly()
    .describe('what could not be checked here'),
});

export type BackupCheckJson = z.infer<typeof backupCheckSchema>;

const snapshot = z.strictObject({
  name: z.string().describe('`NODE:NAME`, for kubewright restore'),
  node: z.string(),
  time: z.iso.datetime(),
  sizeBytes: z.int(),
});

export type SnapshotJson = z.infer<typeof snapshot>;

/** The answer of `backup list`. */
export const snapshotListSchema = z.strictObject({
  ...headerOf('SnapshotList'),
  snapshots: z.array(snapshot).readonly().describe('on the control planes, the oldest first'),
  silent: z.array(z.string()).readonly().describe('control planes that did not answer, with the reason'),
});

export type SnapshotListJson = z.infer<typeof snapshotListSchema>;

export function backupManifestJson(fields: Omit<BackupManifestJson, 'apiVersion' | 'kind'>): BackupManifestJson {
  return { apiVersion: API_VERSION, kind: 'BackupManifest', ...fields };
}

export function backupJson(fields: Omit<BackupJson, 'apiVersion' | 'kind'>): BackupJson {
  return { apiVersion: API_VERSION, kind: 'Backup', ...fields };
}

/** A fault of the backup is an error, so this check has no findings. */
export const backupVerdict = ({ unchecked }: Pick<BackupCheckJson, 'unchecked'>): ReportVerdict =>
  verdictOf({ findings: [], unknown: unchecked });

export function backupCheckJson(fields: Omit<BackupCheckJson, 'apiVersion' | 'kind' | 'ok'>): BackupCheckJson {
  return { apiVersion: API_VERSION, kind: 'BackupCheck', ok: backupVerdict(fields).report.ok, ...fields };
}

export function snapshotListJson(fields: Omit<SnapshotListJson, 'apiVersion' | 'kind'>): SnapshotListJson {
  return { apiVersion: API_VERSION, kind: 'SnapshotList', ...fields };
}
