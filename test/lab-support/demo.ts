import { ROOT, mustKubewright, start } from './kubewright.ts';

/** Gives `work` the name of the demo's lab, and removes that lab afterwards. Throws if somebody has such a lab. */
export async function withDemoLab<T>(work: (lab: string) => Promise<T>): Promise<T> {
  const { stdout } = await mustKubewright(['lab', 'list', '-o', 'json']);
  const { machines } = JSON.parse(stdout) as { readonly machines: readonly { readonly lab: string }[] };
  if (machines.some(({ lab }) => lab === 'demo'))
    throw new Error('there is a lab demo, and somebody may use it: remove it with kubewright lab down --name demo');
  try {
    return await work('demo');
  } finally {
    await mustKubewright(['lab', 'down', '--name', 'demo']);
  }
}

/** Runs `make demo`, and returns its seconds. Throws with its output if it fails. */
export async function makeDemo(env: Readonly<Record<string, string>> = {}): Promise<number> {
  const { exitCode, stdout, stderr, seconds } = await start('make', ['demo'], { cwd: ROOT, env }).ended;
  if (exitCode !== 0) throw new Error(`make demo failed\n${stdout.slice(-3000)}\n${stderr.slice(-3000)}`);
  return Math.round(seconds * 10) / 10;
}
