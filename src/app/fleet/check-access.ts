import { AppError } from '../../errors/app-error.ts';
import { whyUnreadable } from '../files/readable-files.ts';
import type { NamedAccess } from './open-named-hosts.ts';

/** Checks that the files for ssh can be read, before any connection is opened. Throws `local-file`. */
export function checkAccessFiles({
  identityFile,
  knownHostsFile,
}: Pick<NamedAccess, 'identityFile' | 'knownHostsFile'>): void {
  if (knownHostsFile !== undefined)
    refuse('--known-hosts', knownHostsFile, whyUnreadable(knownHostsFile, 'knownHostsFile'));
  if (identityFile !== undefined) refuse('--identity-file', identityFile, whyUnreadable(identityFile, 'identityFile'));
}

function refuse(flag: string, path: string, why: string | undefined): void {
  if (why === undefined) return;
  throw new AppError(
    'local-file',
    `${flag} ${path} cannot be read: ${why}. kubewright did not connect to any machine`,
    {
      hint: 'name a readable file, or remove the flag to use your ssh configuration',
    },
  );
}
