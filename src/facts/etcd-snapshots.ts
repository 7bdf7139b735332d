import { FAILED_UPLOAD, LAST_SNAPSHOT, LAST_UPLOAD, SNAPSHOT_STATE } from '../shell/remote-paths.ts';
import type { HostFacts } from './host-facts.ts';

export const ETCD_SNAPSHOTS_UNIT = 'kubewright-etcd-snapshots.service';
export const SNAPSHOT_UPLOADS_UNIT = 'kubewright-snapshot-uploads.service';

const TIME = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`;

type Files = Pick<HostFacts, 'files'>;

function textAt({ files }: Files, path: string): string {
  const file = files[path];
  return file?.type === 'file' ? (file.text ?? '').trim() : '';
}

interface LastSnapshot {
  readonly time: string;
  readonly sizeBytes: number;
  readonly kept: number;
}

/** Reads what the service for snapshots has written after the last good one. */
export function lastSnapshotOn(host: Files): LastSnapshot | undefined {
  const [time, sizeBytes, kept] = [
    new RegExp(`"time":"(${TIME})"`),
    /"sizeBytes":(\d{1,15})\b/,
    /"kept":(\d{1,6})\b/,
  ].map((part) => part.exec(textAt(host, LAST_SNAPSHOT))?.[1]);
  return time === undefined || sizeBytes === undefined
    ? undefined
    : { time, sizeBytes: Number(sizeBytes), kept: Number(kept ?? 0) };
}

/** The service for snapshots has started, and has not tried the one that may be due. */
export const isCatchingUp = (host: Files): boolean => textAt(host, SNAPSHOT_STATE) === 'starting';

/** Why the last attempt at a snapshot has failed. Undefined if it has not. */
export function whySnapshotFailed(host: Files): string | undefined {
  const line = textAt(host, SNAPSHOT_STATE);
  if (!line.startsWith('failed')) return undefined;
  return /^failed ([ -~]{1,300})$/.exec(line)?.[1] ?? 'the service gave no reason';
}

interface Uploads {
  readonly lastUpload?: { readonly time: string; readonly sizeBytes: number; readonly name: string };
  readonly failedUpload?: { readonly time: string; readonly why: string };
}

/** Reads what the service for uploads has written. */
export function uploadsOn(host: Files): Uploads {
  const done = new RegExp(`^{"time":"(${TIME})","sizeBytes":(\\d{1,15}),"url":"[^"]*/([\\w.-]{1,200})"}$`).exec(
    textAt(host, LAST_UPLOAD),
  );
  const failed = new RegExp(`^{"time":"(${TIME})","why":"([^"\\\\]{0,300})"}$`).exec(textAt(host, FAILED_UPLOAD));
  return {
    ...(done !== null && { lastUpload: { time: done[1] ?? '', sizeBytes: Number(done[2]), name: done[3] ?? '' } }),
    ...(failed !== null && { failedUpload: { time: failed[1] ?? '', why: failed[2] ?? '' } }),
  };
}
