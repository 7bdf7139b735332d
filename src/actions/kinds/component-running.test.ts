import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { servesWith } from './component-running.ts';

const LISTENS = "require('net').createServer().listen(0, '127.0.0.1', () => console.log('up'))";
const HAS_NO_PORT = "setInterval(() => {}, 1000); console.log('up')";

async function started(program: string) {
  const child = spawn(process.execPath, ['-e', program]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  return child.pid;
}

const exitCodeFor = (pid: number | undefined, program: string) =>
  spawnSync('sh', ['-c', `kw_pid=${pid}; ${servesWith([process.execPath, '-e', program])}`]).status;

it('accepts only a process that has the command and listens', async () => {
  const [old, fresh] = [await started(LISTENS), await started(HAS_NO_PORT)];
  expect({
    both: exitCodeFor(old, LISTENS),
    otherCommand: exitCodeFor(old, HAS_NO_PORT),
    noPort: exitCodeFor(fresh, HAS_NO_PORT),
  }).toEqual({ both: 0, otherCommand: 1, noPort: 1 });
});
