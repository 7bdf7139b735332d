import type { ReportJson } from '../../../src/contract/report.ts';
import { kubewright, type Ended } from '../kubewright.ts';

const MOST_COMMANDS = 5;

/** Somebody who knows nothing about the damage, in front of a lab or a simulation. */
export interface Follower {
  readonly run: (words: readonly string[]) => Promise<Ended>;
  /** Carries out advice that is no command. Returns whether it could. */
  readonly byHand?: (advice: string) => boolean;
}

export interface Followed {
  /** Of the first `verify`. */
  readonly report: ReportJson;
  readonly reportSeconds: number;
  readonly commands: readonly string[];
  readonly isHealthy: boolean;
  /** The last `next:`, if the cluster is not healthy. */
  readonly lastAdvice: string;
  /** The refusal that has come twice, and has ended the attempt. */
  readonly circle: string | undefined;
  readonly output: string;
}

/** The command of the last `next:`, or its text if it does not start with one. */
function adviceIn(output: string): string {
  const text = [...output.matchAll(/^next: +(.*)$/gm)].at(-1)?.[1] ?? '';
  return /^(?:run )?(kubewright [^,#]+)/.exec(text)?.[1]?.trim() ?? text;
}

/** The checks after a run leave out workers that were down before it. */
const hasVerifiedAll = (stdout: string): boolean =>
  /^done +verify the cluster/m.test(stdout) && !stdout.includes('node-left-out');

const isCommand = (advice: string): boolean => advice.startsWith('kubewright ');

/** Runs `verify`, and then at most five commands of `next:` with `--yes`. */
export async function followAdvice(
  clusterFile: string,
  { run, byHand }: Follower = { run: kubewright },
): Promise<Followed> {
  const verify = ['verify', '-f', clusterFile];
  const first = await run([...verify, '-o', 'json']);
  const { findings = [], unknown = [], ...rest } = JSON.parse(first.stdout) as Partial<ReportJson>;
  // An error in place of a report has none of these fields.
  const report = { ...rest, findings, unknown } as ReportJson;
  const [commands, refusals] = [[] as string[], new Set<string>()];
  let [isHealthy, output] = [first.exitCode === 0, first.stdout];
  let advice = report.next?.command ?? report.next?.text ?? '';
  let circle: string | undefined;
  const succeeds = async (words: readonly string[]): Promise<boolean> => {
    const { exitCode, stdout, stderr } = await run(words);
    const [line, printed] = [`kubewright ${words.join(' ')}`, `${stderr}${stdout}`];
    output += `\n$ ${line}\n${printed}exit code ${exitCode}\n`;
    advice = adviceIn(printed);
    isHealthy = exitCode === 0 && (words[0] === 'verify' || hasVerifiedAll(stdout));
    if (exitCode === 0 || words[0] === 'verify') return exitCode === 0;
    const refusal = /^error: .*$/m.exec(stderr)?.[0] ?? `${line} ends with "${advice}"`;
    if (refusals.has(refusal)) circle = refusal;
    refusals.add(refusal);
    return false;
  };
  /** Returns whether there was something to do. */
  const follow = async (): Promise<boolean> => {
    if (!isCommand(advice)) {
      if (byHand?.(advice) !== true) return false;
      output += `\nby hand: ${advice}\n`;
      await succeeds(verify);
      return true;
    }
    if (commands.length === MOST_COMMANDS) return false;
    const words = advice.split(' ').slice(1);
    commands.push(advice.replace(/ -f \S+/, ''));
    const hasSucceeded = await succeeds(words[0] === 'verify' ? words : [...words, '--yes']);
    if (hasSucceeded && !isHealthy && !isCommand(advice)) await succeeds(verify);
    return true;
  };
  for (let goesOn = !isHealthy; goesOn;) goesOn = (await follow()) && !isHealthy && circle === undefined;
  const lastAdvice = isHealthy ? '' : advice;
  return { report, reportSeconds: first.seconds, commands, isHealthy, lastAdvice, circle, output };
}
