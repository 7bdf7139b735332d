import { copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ensureEntry } from '../../../src/artifacts/cache.ts';
import { runProgram } from '../../../src/process/run-program.ts';

const MODULE = 'sigs.k8s.io/kwok';
const VERSION = 'v0.8.0';
/** kwok's own rules, by which nodes and pods get ready, and deleted pods end. */
const STAGES = ['node/fast/node-initialize.yaml', 'pod/fast/pod-ready.yaml', 'pod/fast/pod-delete.yaml'];

/** kwok stands in for all kubelets. It is built from source, and stays in the cache. */
export async function ensureKwok(signal: AbortSignal): Promise<{ program: string; stages: readonly string[] }> {
  const make = async (directory: string): Promise<void> => {
    const options = { cwd: directory, env: { CGO_ENABLED: '0', GOBIN: directory }, signal };
    await runProgram('go', ['install', '-trimpath', `${MODULE}/cmd/kwok@${VERSION}`], options);
    const { stdout } = await runProgram('go', ['mod', 'download', '-json', `${MODULE}@${VERSION}`], options);
    const { Dir } = JSON.parse(stdout) as { readonly Dir: string };
    for (const stage of STAGES) await copyFile(join(Dir, 'kustomize/stage', stage), join(directory, basename(stage)));
  };
  const entry = await ensureEntry({ id: `test-kwok-${VERSION}-${process.arch}`, make }, { signal });
  return { program: join(entry, 'kwok'), stages: STAGES.map((stage) => join(entry, basename(stage))) };
}
