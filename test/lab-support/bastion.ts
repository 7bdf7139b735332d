import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { labPaths } from '../../src/lab/lab-paths.ts';
import { programOf } from './program-of.ts';
import type { Machine } from './test-lab.ts';

/** The name in the cluster file: a `Host` of the user's ssh configuration. */
export const BASTION = 'bastion';

/**
 * The environment of a user whose ssh configuration has a lab machine as the bastion.
 * The configuration is a file of the test, so the home directory stays as it is.
 */
export function throughBastion(directory: string, { lab, address }: Machine): Readonly<Record<string, string>> {
  const { identityFile, knownHostsFile } = labPaths(lab);
  const config = join(directory, 'ssh-config');
  writeFileSync(
    config,
    `Host ${BASTION}\n  HostName ${address}\n  User root\n  IdentityFile ${identityFile}\n` +
      `  IdentitiesOnly yes\n  UserKnownHostsFile ${knownHostsFile}\n`,
  );
  const bin = join(directory, 'bastion-bin');
  mkdirSync(bin);
  writeFileSync(join(bin, 'ssh'), `#!/bin/sh\nexec ${programOf('ssh')} -F ${config} "$@"\n`);
  chmodSync(join(bin, 'ssh'), 0o755);
  return { PATH: `${bin}${delimiter}${process.env['PATH'] ?? ''}` };
}
