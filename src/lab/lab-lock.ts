import { join } from 'node:path';
import { acquireLock } from '../artifacts/entry-lock.ts';
import { labsDirectory } from './lab-paths.ts';

/** Parameters of every long lab command. */
export interface LabRun {
  readonly signal: AbortSignal;
  readonly onProgress?: ((progress: LabProgress) => void) | undefined;
}

export interface LabProgress {
  /** Absent if the line is about the whole lab. */
  readonly machine?: string;
  readonly message: string;
}

/** Runs `change` while no other process changes this lab. If a process died with the lock, the lock is free. */
export function withLabLock<T>(lab: string, run: LabRun, change: () => Promise<T>): Promise<T> {
  return withLock({ directory: join(`${labsDirectory()}.locks`, lab), subject: `lab ${lab}` }, run, change);
}

export async function withLock<T>(
  { directory, subject }: { readonly directory: string; readonly subject: string },
  run: LabRun,
  change: () => Promise<T>,
): Promise<T> {
  const lock = await acquireLock(directory, {
    signal: run.signal,
    isDone: async () => false,
    onWait: (owner) =>
      run.onProgress?.({ message: `waiting for process ${owner.pid} on ${owner.host}, which changes ${subject}` }),
  });
  try {
    return await change();
  } finally {
    await lock?.release();
  }
}
