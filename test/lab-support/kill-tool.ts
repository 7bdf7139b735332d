import { pollUntil } from '../../src/util/poll.ts';
import { startKubewright } from './kubewright.ts';

const REACHED_DEADLINE_MS = 600_000;
const LOOK_EVERY_MS = 200;

/** When to kill: when apply prints such a line, or when a look at the machines succeeds. */
export type Moment = { readonly line: (line: string) => boolean } | { readonly look: () => Promise<boolean> };

/**
 * Starts apply and kills only its own process at the given moment. Programs on machines and connections continue.
 * Throws if apply ends before.
 */
export async function killApplyAt(clusterFile: string, moment: Moment, words: readonly string[] = []): Promise<void> {
  const lines: string[] = [];
  const kill = (): boolean => child.kill('SIGKILL');
  const onLine = (line: string): void => {
    lines.push(line);
    if ('line' in moment && moment.line(line)) kill();
  };
  const { child, ended } = startKubewright(
    ['apply', '-f', clusterFile, '--yes', '--no-verify', '-o', 'json', ...words],
    { onLine },
  );
  const isOver = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const look = async (): Promise<true | undefined> => {
    if (!isOver() && 'look' in moment && (await moment.look())) kill();
    return isOver() ? true : undefined;
  };
  await pollUntil(look, {
    what: 'the moment to kill the tool',
    deadlineMs: REACHED_DEADLINE_MS,
    everyMs: LOOK_EVERY_MS,
  });
  const { exitCode, stderr } = await ended;
  if (exitCode !== null)
    throw new Error(
      `apply ended with ${exitCode} before the moment to kill it:\n${stderr}\n${lines.slice(-5).join('\n')}`,
    );
}
