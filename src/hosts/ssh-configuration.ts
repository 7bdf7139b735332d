import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { AppError } from '../errors/app-error.ts';
import { childEnvironment } from '../process/child-environment.ts';
import { lastLines } from './ssh-failure.ts';
import { endSsh, spawnSsh, sshEnd } from './ssh-process.ts';

/** `Match exec` runs the user's programs, which may hang. */
const ANSWER_MS = 15_000;

/** The values of an option, by its name in lower case. */
export type SshConfiguration = (option: string) => readonly string[];

/** The settings that ssh would use with these arguments. Empty if ssh rejects them, which the login then reports. */
export async function sshConfiguration(args: readonly string[]): Promise<SshConfiguration> {
  const child = spawnSsh(['-G', ...args]);
  child.stdin.end();
  AbortSignal.timeout(ANSWER_MS).addEventListener('abort', () => endSsh(child), { once: true });
  const [printed] = await Promise.all([text(child.stdout), sshEnd(child)]);
  return (option) => valuesIn(printed, option);
}

export function knownFilesOf(configuration: SshConfiguration): readonly string[] {
  // ssh prints the paths in one line, without quotes.
  const paths = configuration('userknownhostsfile').flatMap((line) => line.split(/ (?=[/~])/));
  return paths.filter((path) => path !== 'none');
}

/** The user with whom `ssh HOST` would log in. */
export function configuredUser(host: string): string {
  const answer = spawnSync('ssh', ['-G', '-T', '--', host], {
    encoding: 'utf8',
    env: childEnvironment(),
    timeout: ANSWER_MS,
  });
  const [user] = answer.status === 0 ? valuesIn(answer.stdout, 'user') : [];
  if (user !== undefined) return user;
  throw new AppError('program-failed', `ssh did not name its user for ${host}`, {
    details: lastLines(answer.error?.message ?? answer.stderr),
    hint: `to test your ssh configuration: ssh -G ${host}`,
  });
}

/** Whether ssh's arguments or the user's own file can name a proxy. If not, that saves one process for each host. */
export function mayNameProxy(sshArguments: readonly string[]): boolean {
  if (sshArguments.some((word) => /^(-F|-J|proxy)/i.test(word))) return true;
  try {
    return /^\s*(proxyjump|proxycommand|include)\b/im.test(readFileSync(join(homedir(), '.ssh', 'config'), 'utf8'));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

function valuesIn(printed: string, option: string): readonly string[] {
  const lines = printed.split('\n').filter((line) => line.startsWith(`${option} `));
  return lines.map((line) => line.slice(option.length + 1));
}
