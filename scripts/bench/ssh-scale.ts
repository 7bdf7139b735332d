import { DEFAULT_SYSTEM } from '../../src/lab/lab-systems.ts';
import { ensureRootfs } from '../../src/lab/rootfs.ts';
import { runProgram } from '../../src/process/run-program.ts';

const SIZES = (process.env['KUBEWRIGHT_BENCH_MACHINES'] ?? '25,250').split(',');

/** These namespaces have no way to another network. They end with this process, even if it is killed. */
const CONFINED = ['--pdeathsig', 'KILL', 'unshare', '--net', '--mount', '--pid', '--kill-child', '--mount-proc'];

/** Measures what `apply --check` costs the workstation over real SSH, directly and through a bastion. */
export const measureSshScale = (): Promise<object> => measure('check');

/** A run holds the locks of the most machines, for `KUBEWRIGHT_BENCH_SECONDS`, and two machines are lost meanwhile. */
export const measureSshLocks = (): Promise<object> => measure('locks');

async function measure(task: 'check' | 'locks'): Promise<object> {
  const rootfs = await ensureRootfs({ system: DEFAULT_SYSTEM, isVm: false }, { signal: new AbortController().signal });
  const rounds = [process.execPath, 'scripts/bench/ssh-scale-rounds.ts', task, rootfs, ...SIZES];
  const { stdout } = await runProgram('setpriv', [...CONFINED, ...rounds], {
    onLine: (line, stream) => {
      if (stream === 'stderr') console.error(line);
    },
  });
  return { runs: JSON.parse(stdout) as unknown };
}
