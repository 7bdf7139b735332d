import { hostname, userInfo } from 'node:os';
import { AppError } from '../../errors/app-error.ts';
import type { LockHolder } from '../../hosts/host.ts';

/** This process, as the owner of a lock. */
export function ownerOfThisProcess(): string {
  return `${user()} pid ${process.pid}`;
}

/** Whether the owner of a lock is a dead process of this user on this workstation. Such a lock is no longer renewed. */
export function isOursAndDead(owner: string): boolean {
  const [who, pid] = owner.split(' pid ');
  return who === user() && !isAlive(Number.parseInt(pid ?? '', 10));
}

function user(): string {
  return `${userInfo().username}@${hostname()}`;
}

function isAlive(pid: number): boolean {
  if (!Number.isInteger(pid)) return true;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

/** The error for a machine that another run holds. `takes`: whether the command can take over the lock. */
export function lockedBy(
  machine: string,
  { owner, runId, since, expires }: Omit<LockHolder, 'token'>,
  { takes }: { readonly takes: boolean },
): AppError {
  return new AppError('locked', `${machine} is locked by ${owner}`, {
    details: [`run ${runId}, since ${since}, until ${expires} unless renewed`],
    ...(takes && { hint: `wait for it to end. To end it now and take its locks, add --end-run ${runId}` }),
    retry: 'safe',
  });
}
