import type { ReportJson } from '../../../src/contract/report.ts';
import { kubewright } from '../kubewright.ts';

const MOST_COMMANDS = 3;

/** What a person sees who knows nothing about the damage. */
export interface Followed {
  /** Of the first `verify`. */
  readonly report: ReportJson;
  readonly reportSeconds: number;
  readonly commands: readonly string[];
  readonly isHealthy: boolean;
  /** The last `next:`, if the cluster is not healthy. */
  readonly lastAdvice: string;
  readonly output: string;
}

/** Runs `verify`, and then at most three commands of `next:` with `--yes`. */
export async function followAdvice(clusterFile: string): Promise<Followed> {
  const first = await kubewright(['verify', '-f', clusterFile, '-o', 'json']);
  const { findings = [], unknown = [], ...rest } = JSON.parse(first.stdout) as Partial<ReportJson>;
  // An error in place of a report has none of these fields.
  const report = { ...rest, findings, unknown } as ReportJson;
  const commands: string[] = [];
  let [isHealthy, advice, output] = [
    first.exitCode === 0,
    report.next?.command ?? report.next?.text ?? '',
    first.stdout,
  ];
  const run = async (words: readonly string[]): Promise<boolean> => {
    const { exitCode, stdout, stderr } = await kubewright(words);
    output += `\n$ kubewright ${words.join(' ')}\n${stderr}${stdout}exit code ${exitCode}\n`;
    advice = [...`${stderr}${stdout}`.matchAll(/^next: +(.*)$/gm)].at(-1)?.[1] ?? '';
    advice = /^(?:run )?(kubewright [^,#]+)/.exec(advice)?.[1]?.trim() ?? advice;
    isHealthy = exitCode === 0 && (words[0] === 'verify' || /^done +verify the cluster/m.test(stdout));
    return exitCode === 0;
  };
  while (!isHealthy && advice.startsWith('kubewright ') && commands.length < MOST_COMMANDS) {
    const words = advice.split(' ').slice(1);
    commands.push(advice.replace(/ -f \S+/, ''));
    const hasSucceeded = await run(words[0] === 'verify' ? words : [...words, '--yes']);
    if (hasSucceeded && !isHealthy && !advice.startsWith('kubewright ')) await run(['verify', '-f', clusterFile]);
  }
  return { report, reportSeconds: first.seconds, commands, isHealthy, lastAdvice: isHealthy ? '' : advice, output };
}
