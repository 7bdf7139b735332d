import { spawnSync } from 'node:child_process';
import { childEnvironment } from '../process/child-environment.ts';

/**
 * Turns off other ways in which the user's configuration may accept a host key,
 * and updates of the known hosts file by the host.
 */
const OTHER_WAYS = ['NoHostAuthenticationForLocalhost=no', 'VerifyHostKeyDNS=no', 'UpdateHostKeys=no'];
/**
 * Also turns off `KnownHostsCommand`, which exists since OpenSSH 8.5.
 * Older versions reject the option and do not need it.
 */
const COMMAND = ['-o', 'KnownHostsCommand=none'] as const;

let ofThisSsh: readonly string[] | undefined;

/** Arguments that make ssh accept only the keys in its given known hosts file. */
export function onlyNamedKeys(): readonly string[] {
  ofThisSsh ??= [...OTHER_WAYS.flatMap((option) => ['-o', option]), ...(knowsCommand() ? COMMAND : [])];
  return ofThisSsh;
}

/** If ssh is missing, the first connection reports it. */
function knowsCommand(): boolean {
  return spawnSync('ssh', [...COMMAND, '-V'], { stdio: 'ignore', env: childEnvironment() }).status === 0;
}
