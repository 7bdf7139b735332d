import { randomInt } from 'node:crypto';
import { pollUntil } from '../../src/util/poll.ts';
import { complaintOf, kubewright, startKubewright, type Ended } from './kubewright.ts';
import { eventsOf } from './run-events.ts';

const RUN_DEADLINE_MS = 900_000;
const LOOK_EVERY_MS = 50;

const complaintsOf = (command: string, ended: Ended): readonly string[] =>
  ended.exitCode === 0 ? [] : [complaintOf(command, ended)];

/**
 * A kill at a random moment, at most `withinMs` after the first such step has started.
 * A delay from the start of the process would mostly end while the run waits for the lock of the run before.
 */
export interface RandomKill {
  readonly after: RegExp;
  readonly withinMs: number;
}

/**
 * Kills only the process of kubewright. On a fast host, that happens when its last step starts.
 * Returns complaints if the run ended by itself.
 */
async function killAtRandom(words: readonly string[], { after, withinMs }: RandomKill): Promise<readonly string[]> {
  const delayMs = randomInt(withinMs);
  const [started, finished] = [new Set<string>(), new Set<string>()];
  let steps = Infinity;
  let first: { readonly step: string; readonly atMs: number } | undefined;
  let moment = '';
  const kill = (): void => {
    const running = [...started].filter((step) => !finished.has(step));
    const when =
      first === undefined
        ? `before any step ${after}`
        : `${Math.round(performance.now() - first.atMs)} ms after the start of ${first.step} (drawn: ${delayMs} ms)`;
    moment ||= `${when}, ${finished.size} of ${steps} steps done, running: ${running.join(' ') || 'none'}`;
    child.kill('SIGKILL');
  };
  const onLine = (line: string): void => {
    const [event] = eventsOf(line);
    if (event?.type === 'run.started') steps = event.steps;
    if (event?.type === 'step.finished') finished.add(event.step);
    if (event?.type !== 'step.started') return;
    started.add(event.step);
    if (after.test(event.step)) first ??= { step: event.step, atMs: performance.now() };
    if (started.size === steps) kill();
  };
  const { child, ended } = startKubewright([...words, '--no-verify'], { onLine });
  const look = async (): Promise<true | undefined> => {
    if (child.exitCode !== null || child.signalCode !== null) return true;
    if (first !== undefined && performance.now() - first.atMs >= delayMs) kill();
    return undefined;
  };
  await pollUntil(look, {
    what: 'the moment to kill the run',
    deadlineMs: RUN_DEADLINE_MS,
    everyMs: LOOK_EVERY_MS,
  }).finally(() => child.kill('SIGKILL'));
  const result = await ended;
  if (result.exitCode !== null || moment === '')
    return [
      `the run ended before its kill, ${delayMs} ms after ${after}. Steps: ${[...started].join(' ')}`,
      ...complaintsOf('it', result),
    ];
  console.log(`killed ${moment}`);
  return [];
}

/**
 * Runs a command that changes the cluster once for each kill, and then to its end. Returns complaints unless each kill
 * hit a run, the checks of `verify` pass, and nothing is left to do.
 * The last run happens in any case, so that later tests get the cluster that they expect.
 */
export async function changeVerified(
  clusterFile: string,
  command: readonly string[],
  kills: readonly RandomKill[] = [],
): Promise<readonly string[]> {
  const words = [...command, '-f', clusterFile, '--yes', '-o', 'json'];
  const complaints: string[] = [];
  for (const kill of kills) complaints.push(...(await killAtRandom(words, kill)));
  const last = await kubewright(words);
  console.log(`${command.join(' ')}: ${last.seconds.toFixed(1)} s with its checks, after ${kills.length} kills`);
  complaints.push(...complaintsOf(command.join(' '), last));
  // A run without steps does not check the cluster.
  const isVerified = eventsOf(last.stdout).some(
    (event) => event.type === 'run.finished' && event.verification?.ok === true,
  );
  if (!isVerified) complaints.push(...complaintsOf('verify', await kubewright(['verify', '-f', clusterFile])));
  return [...complaints, ...complaintsOf('plan', await kubewright(['plan', '-f', clusterFile, '--exit-code']))];
}
