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
export async function withLabLock<T>(lab: string, run: LabRun, change: () => Promise<T>): Promise<T> {
  const lock = await acquireLock(join(`${labsDirectory()}.locks`, lab), {
    signal: run.signal,
    isDone: async () => false,
    onWait: (owner) =>
      run.onProgress?.({ message: `waiting for process ${owner.pid} on ${owner.host}, which changes lab ${lab}` }),
  });
  try {
    return await change();
  } finally {
    await lock?.release();
  }
}
