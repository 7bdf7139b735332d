import { ROOT, mustKubewright, start, type Ended } from './kubewright.ts';

/** kubectl on the workstation, with a kubeconfig from kubewright. */
export interface OperatorKubectl {
  readonly program: string;
  readonly kubeconfig: string;
  /** Another API server than the one in the kubeconfig. */
  readonly server?: string;
}

/** The kubectl in the artifact cache, or in the cache for the cluster files in `cwd`. */
export async function cachedKubectl(cwd: string = ROOT): Promise<string> {
  const { stdout } = await mustKubewright(['artifacts', 'list', '-o', 'json', 'kubectl'], { cwd });
  const { artifacts } = JSON.parse(stdout) as { readonly artifacts: readonly { readonly path?: string }[] };
  const path = artifacts[0]?.path;
  if (path === undefined) throw new Error('the artifact cache has no kubectl');
  return path;
}

/** Runs kubectl to its end, also if it fails. */
export async function tryKubectl(
  { program, kubeconfig, server }: OperatorKubectl,
  ...words: readonly string[]
): Promise<Ended> {
  return start(program, ['--kubeconfig', kubeconfig, ...(server === undefined ? [] : ['--server', server]), ...words])
    .ended;
}

/** The output of kubectl. Throws if it does not end with 0. */
export async function kubectl(operator: OperatorKubectl, ...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await tryKubectl(operator, ...words);
  if (exitCode !== 0) throw new Error(`kubectl ${words.join(' ')} ended with ${exitCode}: ${stderr}`);
  return stdout;
}

/** Objects that kubectl prints as JSON. */
export async function kubectlJson<T>(operator: OperatorKubectl, ...words: readonly string[]): Promise<T> {
  return JSON.parse(await kubectl(operator, ...words, '-o', 'json')) as T;
}
