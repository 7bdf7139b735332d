import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { watchMemory } from './process-tree.ts';

const SAID_CHARACTERS = 2000;

export interface Timed {
  readonly seconds: Promise<number>;
  readonly watchMb: () => Promise<number>;
}

/**
 * Runs a program, and measures its seconds. `watchMb` starts to watch its memory, which costs processor time.
 * Rejects with its last output if it fails. `onLine` gets its standard output.
 */
export function runTimed(program: string, args: readonly string[], onLine?: (line: string) => void): Timed {
  const began = performance.now();
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  createInterface(child.stdout).on('line', (line) => onLine?.(line));
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    said = `${said}${chunk}`.slice(-SAID_CHARACTERS);
  });
  const seconds = new Promise<number>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (exitCode) => {
      if (exitCode === 0) resolve((performance.now() - began) / 1000);
      else reject(new Error(`${program} ended with ${exitCode}: ${said}`));
    });
  });
  return {
    seconds,
    watchMb: () => watchMemory(child.pid ?? 0, () => child.exitCode !== null || child.signalCode !== null),
  };
}

export function round1(seconds: number): number {
  return Math.round(seconds * 10) / 10;
}
