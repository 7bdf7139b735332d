import type { PlanJson } from '../contract/plan.ts';
import { megabytes } from '../util/megabytes.ts';
import { formatDuration } from './duration.ts';

/** Bytes that were sent between two times. */
export interface TransferProgress {
  readonly sentBytes: number;
  readonly totalBytes: number;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Before this time, the speed says nothing. */
const SETTLED_MS = 1000;

/** `sending 41% of 313.0 MB, 11.2 MB/s, 16s left`. Speed and remaining time count from the first byte. */
export function transferWords({ sentBytes, totalBytes, sinceMs, untilMs }: TransferProgress): string {
  const percent = totalBytes > 0 ? Math.floor((100 * sentBytes) / totalBytes) : 100;
  const words = `sending ${percent}% of ${megabytes(totalBytes)}`;
  const tookMs = untilMs - sinceMs;
  if (tookMs < SETTLED_MS || sentBytes === 0 || sentBytes >= totalBytes) return words;
  const perMs = sentBytes / tookMs;
  return `${words}, ${megabytes(perMs * 1000)}/s, ${formatDuration((totalBytes - sentBytes) / perMs)} left`;
}

/** All transfers of a run, at least one. `expectedBytes` counts also what has not started. */
export function sumOfTransfers(transfers: readonly TransferProgress[], expectedBytes = 0): TransferProgress {
  const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);
  return {
    sentBytes: sum(transfers.map(({ sentBytes }) => sentBytes)),
    totalBytes: Math.max(expectedBytes, sum(transfers.map(({ totalBytes }) => totalBytes))),
    sinceMs: Math.min(...transfers.map(({ sinceMs }) => sinceMs)),
    untilMs: Math.max(...transfers.map(({ untilMs }) => untilMs)),
  };
}

/** `, sends about 313.0 MB, and nodes share 938.5 MB`. Empty if the plan sends nothing. */
export function sendsWords({ sendsBytes = 0, sharesBytes = 0 }: PlanJson): string {
  if (sendsBytes === 0) return '';
  return (
    `, sends about ${megabytes(sendsBytes)}` + (sharesBytes === 0 ? '' : `, and nodes share ${megabytes(sharesBytes)}`)
  );
}
