import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import { middle } from '../bench/median.ts';
import { markdownTable } from './markdown-table.ts';
import { measured, originOf } from './measured.ts';

const run = z.object({
  machines: z.number(),
  way: z.string(),
  cpuSeconds: z.number(),
  memoryMb: z.number(),
  sshProcesses: z.number(),
  openFiles: z.number(),
  loginsAtOnce: z.number(),
  logins: z.number(),
});
const figures = measured.extend({ runs: z.array(run) });
type Run = z.infer<typeof run>;

const COLUMNS = [
  ['processor time, s', 'cpuSeconds'],
  ['memory, MB', 'memoryMb'],
  ['ssh processes', 'sshProcesses'],
  ['open files', 'openFiles'],
  ['logins at a time', 'loginsAtOnce'],
  ['all logins', 'logins'],
] as const;

/** The paragraphs of `docs/performance.md` about the results of `ssh-scale` in this file. */
export function sshScaleSection(path: string): readonly string[] {
  if (!existsSync(path)) return [];
  const { runs, ...origin } = figures.parse(JSON.parse(readFileSync(path, 'utf8')));
  const caseOf = ({ machines, way }: Run): string => `${machines}, ${way}`;
  const rows = [...new Set(runs.map(caseOf))].map((name) => {
    const own = runs.filter((each) => caseOf(each) === name);
    return [name, ...COLUMNS.map(([, key]) => middle(own.map((each) => each[key]))), own.length].map(String);
  });
  return [
    '## Many machines over SSH',
    'This is the cost of `apply --check` on the workstation, with all its ssh processes. ' +
      'kubewright [limits its connections](ssh.md#large-clusters).',
    markdownTable(['machines', ...COLUMNS.map(([title]) => title), 'runs'], rows),
    `**ssh-scale**, ${originOf(origin)}. Each machine and the bastion is a network namespace with Debian's ` +
      'sshd and its default limits, without systemd. A run counts only if preflight judges all machines and their ' +
      'ports, and the bastion drops no login. Memory (PSS), processes, files and logins at a time are the peaks of ' +
      'up to two samples a second. `KUBEWRIGHT_BENCH_MACHINES=5,50` measures other sizes.',
  ];
}

const lockRun = z.object({
  machines: z.number(),
  lost: z.number(),
  heldSeconds: z.number(),
  leastSecondsLeft: z.number(),
  cpuSeconds: z.number(),
  memoryMb: z.number(),
});
const lockFigures = measured.extend({ runs: z.array(lockRun) });

/** The same for `ssh-locks`. */
export function sshLocksSection(path: string): readonly string[] {
  if (!existsSync(path)) return [];
  const { runs, ...origin } = lockFigures.parse(JSON.parse(readFileSync(path, 'utf8')));
  return runs.map(
    ({ machines, lost, heldSeconds, leastSecondsLeft, cpuSeconds, memoryMb }) =>
      `**ssh-locks**, ${originOf(origin)}. A run holds the locks of ${machines} such machines for ` +
      `${heldSeconds} s, and loses the links to ${lost} of them. It takes ${cpuSeconds} s of processor time and ` +
      `${memoryMb} MB. The other locks always have at least ${leastSecondsLeft} s left. Afterwards, each of those ` +
      'machines runs a script and is released. `KUBEWRIGHT_BENCH_SECONDS` sets another time.',
  );
}
