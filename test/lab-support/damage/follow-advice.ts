import type { ReportJson } from '../../../src/contract/report.ts';
import type { Advice } from '../../../src/errors/advice.ts';
import { kubewright, type Ended } from '../kubewright.ts';

const MOST_COMMANDS = 5;

/** Somebody who knows nothing about the damage, in front of a lab or a simulation. */
export interface Follower {
  readonly run: (words: readonly string[]) => Promise<Ended>;
  /** Carries out advice that is no command. Returns whether it could, or the command in it that the person chooses. */
  readonly byHand?: (advice: string) => boolean | string;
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

/** The last `next:`. It is a command only if it can be pasted as it is, so it must name the cluster file. */
function adviceIn(output: string): Advice {
  const text = [...output.matchAll(/^next: +(.*)$/gm)].at(-1)?.[1] ?? '';
  return { text, command: /^(kubewright [^,#]* -f [^,#]+)(#.*)?$/.exec(text)?.[1]?.trim() };
}

/** The checks after a run leave out workers that were down before it. */
const hasVerifiedAll = (stdout: string): boolean =>
  /^done +verify the cluster/m.test(stdout) && !stdout.includes('node-left-out');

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
  let advice: Advice = report.next ?? { text: '' };
  let circle: string | undefined;
  const succeeds = async (words: readonly string[]): Promise<boolean> => {
    const { exitCode, stdout, stderr } = await run(words);
    const [line, printed] = [`kubewright ${words.join(' ')}`, `${stderr}${stdout}`];
    output += `\n$ ${line}\n${printed}exit code ${exitCode}\n`;
    advice = adviceIn(printed);
    isHealthy = exitCode === 0 && (words[0] === 'verify' || hasVerifiedAll(stdout));
    if (exitCode === 0 || words[0] === 'verify') return exitCode === 0;
    const refusal = /^error: .*$/m.exec(stderr)?.[0] ?? `${line} ends with "${advice.text}"`;
    if (refusals.has(refusal)) circle = refusal;
    refusals.add(refusal);
    return false;
  };
  /** Returns whether there was something to do. */
  const follow = async (): Promise<boolean> => {
    const chosen = advice.command ?? byHand?.(advice.text) ?? false;
    if (chosen === false) return false;
    if (advice.command === undefined) output += `\nby hand: ${advice.text}\n`;
    if (chosen === true) {
      await succeeds(verify);
      return true;
    }
    if (commands.length === MOST_COMMANDS) return false;
    const words = chosen.split(' ').slice(1);
    commands.push(chosen.replace(/ -f \S+/, ''));
    const hasSucceeded = await succeeds(words[0] === 'verify' ? words : [...words, '--yes']);
    if (hasSucceeded && !isHealthy && advice.command === undefined) await succeeds(verify);
    return true;
  };
  for (let goesOn = !isHealthy; goesOn;) goesOn = (await follow()) && !isHealthy && circle === undefined;
  const lastAdvice = isHealthy ? '' : (advice.command ?? advice.text);
  return { report, reportSeconds: first.seconds, commands, isHealthy, lastAdvice, circle, output };
}
