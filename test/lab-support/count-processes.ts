import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { pollUntil } from '../../src/util/poll.ts';
import { start } from './kubewright.ts';
import { readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const statusOf = (pid: string): string => readFileSync(`/proc/${pid}/status`, 'utf8');

/** The process ID that the sshd of a lab machine has on this host. */
async function sshdOf(machine: Machine): Promise<string> {
  const [namespace, inside] = await readLines(machine, 'readlink /proc/1/ns/pid; systemctl show -P MainPID ssh');
  const found = readdirSync('/proc').find((pid) => {
    try {
      return (
        readlinkSync(`/proc/${pid}/ns/pid`) === namespace && /^NSpid:.*\t(\d+)$/m.exec(statusOf(pid))?.[1] === inside
      );
    } catch {
      // It is no process, or it has ended.
      return false;
    }
  });
  if (found === undefined) throw new Error(`${machine.name} runs no sshd`);
  return found;
}

/** Arguments with which strace logs what `processesIn` counts. */
const TRACE_FORKS = ['-f', '-qq', '-e', 'signal=none', '-e', 'trace=/^(clone3?|v?fork)$'];

/** Subshells count. Threads do not, and neither do calls that the kernel repeats after a signal. */
function processesIn(trace: string): number {
  const lines = trace.split('\n').filter((line) => !line.includes('CLONE_THREAD'));
  const calls = lines.filter((line) => /\b(clone3?|v?fork)\(/.test(line));
  return calls.length - lines.filter((line) => line.includes('ERESTARTNOINTR')).length;
}

/** Counts the processes of all SSH logins that begin during `work`, including those of sshd. This slows them down. */
export async function countProcesses(machines: readonly Machine[], work: () => Promise<unknown>): Promise<number> {
  const pids = await Promise.all(machines.map(sshdOf));
  const strace = start('strace', [...TRACE_FORKS, '-p', pids.join(',')]);
  try {
    await pollUntil(async () => pids.every((pid) => /^TracerPid:\t[1-9]/m.test(statusOf(pid))) || undefined, {
      what: 'strace to attach to each sshd',
      deadlineMs: 30_000,
      everyMs: 20,
      signal: new AbortController().signal,
    });
    await work();
  } finally {
    strace.child.kill('SIGINT');
  }
  return processesIn((await strace.ended).stderr);
}
