import { spawn } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { pollUntil } from '../../src/util/poll.ts';
import { round1 } from './run-timed.ts';

const LOOK_EVERY_MS = 500;
const WATCHED_AT_MOST_MS = 1_800_000;

/**
 * The first process of a PID namespace. It inherits the ssh masters, which leave their parent.
 * So its children's time includes theirs, and it ends only after all of them.
 */
const REAPER = `fork or exec @ARGV or die $!; 1 while wait > 0;
my @spent = times; print STDERR "\\n", $spent[2] + $spent[3];`;

interface Sample {
  /** Proportional set size: a shared page counts once. */
  readonly memoryMb: number;
  readonly sshProcesses: number;
  readonly openFiles: number;
  readonly loginsAtOnce: number;
}

/** The times of a command and all that it started, and the peak of each sampled figure. */
export interface Load extends Sample {
  readonly cpuSeconds: number;
  readonly seconds: number;
}

export async function measureLoad(
  argv: readonly string[],
): Promise<{ readonly load: Load; readonly stdout: string; readonly stderr: string }> {
  const began = performance.now();
  const child = spawn('unshare', ['--pid', '--fork', '--mount-proc', 'perl', '-e', REAPER, ...argv], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output = Promise.all([text(child.stdout), text(child.stderr)]);
  const samples: Sample[] = [];
  const look = async (): Promise<true | undefined> => {
    samples.push(...unlessEnded(() => samplesOf(`/proc/${child.pid}/root/proc`)));
    return child.exitCode !== null || child.signalCode !== null || undefined;
  };
  await pollUntil(look, { what: 'the command to end', deadlineMs: WATCHED_AT_MOST_MS, everyMs: LOOK_EVERY_MS });
  const [stdout, stderr] = await output;
  if (child.exitCode !== 0) throw new Error(`the command could not be measured: ${stderr}`);
  const peak = (key: keyof Sample): number => Math.round(Math.max(...samples.map((sample) => sample[key])));
  const load = {
    cpuSeconds: round1(Number(stderr.split('\n').at(-1))),
    seconds: round1((performance.now() - began) / 1000),
    memoryMb: peak('memoryMb'),
    sshProcesses: peak('sshProcesses'),
    openFiles: peak('openFiles'),
    loginsAtOnce: peak('loginsAtOnce'),
  };
  return { load, stdout, stderr };
}

/** The sum of all processes. Empty until the namespace has its own /proc. */
function samplesOf(proc: string): readonly Sample[] {
  if (readFileSync(`${proc}/1/comm`, 'utf8') !== 'perl\n') return [];
  const processes = readdirSync(proc)
    .filter((name) => Number(name) > 1)
    .flatMap((pid) => unlessEnded(() => [sampleOfProcess(`${proc}/${pid}`)]));
  const sum = (key: keyof Sample): number => processes.reduce((total, each) => total + each[key], 0);
  return [
    {
      memoryMb: sum('memoryMb'),
      sshProcesses: sum('sshProcesses'),
      openFiles: sum('openFiles'),
      loginsAtOnce: sum('loginsAtOnce'),
    },
  ];
}

function sampleOfProcess(path: string): Sample {
  const read = (name: string): string => readFileSync(`${path}/${name}`, 'utf8');
  const [, name, parent] = /\((.*)\) \S (\d+)/.exec(read('stat')) ?? [];
  // A master is a child of the command, which is process 2, only until its login has succeeded.
  const isLogin = parent === '2' && read('cmdline').startsWith('ssh\0-M\0');
  return {
    memoryMb: (Number(/^Pss: +(\d+)/m.exec(read('smaps_rollup'))?.[1] ?? 0) * 1024) / 1e6,
    sshProcesses: Number(name === 'ssh'),
    openFiles: readdirSync(`${path}/fd`).length,
    loginsAtOnce: Number(isLogin),
  };
}

function unlessEnded(read: () => readonly Sample[]): readonly Sample[] {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}
