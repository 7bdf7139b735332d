import { constants } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '../../process/run-program.ts';
import type { MachinePaths } from '../lab-paths.ts';

/**
 * QEMU reads commands from `monitor.in` and answers into `monitor.out`. The path of a socket could be too long here.
 */
function monitorPath({ directory }: MachinePaths): string {
  return join(directory, 'monitor');
}

/** Makes the files of QEMU's monitor, and returns the arguments that use them. */
export async function makeMonitor(paths: MachinePaths): Promise<readonly string[]> {
  const path = monitorPath(paths);
  await rm(`${path}.in`, { force: true });
  await runProgram('mkfifo', ['-m', '600', `${path}.in`]);
  await writeFile(`${path}.out`, '');
  return ['-monitor', `pipe:${path}`];
}

/** Presses the power button of a virtual machine. Does nothing if QEMU has not opened its monitor yet, or has ended. */
export async function pressPowerButton(paths: MachinePaths): Promise<void> {
  await writeFile(`${monitorPath(paths)}.in`, 'system_powerdown\n', {
    flag: constants.O_WRONLY | constants.O_NONBLOCK,
  }).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'ENXIO' && cause.code !== 'EPIPE') throw cause;
  });
}
