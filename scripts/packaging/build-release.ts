import { mkdir, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '../../src/process/run-program.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { buildExecutable } from './build-executable.ts';
import { FOR_OWN_USE, nodeComponent, refuseSharedNode } from './embedded-node.ts';
import { componentAt, licencesText, packageFolders } from './licences.ts';

export const EXECUTABLE = `kubewright-${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;

/** Replaces `outDir` by the files of a release for this platform, and returns their names. */
export async function buildRelease(root: string, outDir: string): Promise<readonly string[]> {
  refuseSharedNode(process.config.variables);
  const node = nodeComponent();
  await rm(outDir, { recursive: true, force: true });
  await mkdir(outDir, { recursive: true });

  const sources = await buildExecutable(root, join(outDir, EXECUTABLE));
  const packages = packageFolders(sources).map((folder) => componentAt(join(root, folder)));
  const licences = licencesText([componentAt(root), ...(node === undefined ? [] : [node]), ...packages]);
  await writeFile(join(outDir, 'LICENSES.txt'), licences);
  if (node === undefined) await writeFile(join(outDir, 'NOT-FOR-DISTRIBUTION'), `${FOR_OWN_USE}\n`);
  await runProgram('npm', ['pack', '--ignore-scripts=false', '--pack-destination', outDir], { cwd: root });

  const names = (await readdir(outDir)).sort();
  const sums = await Promise.all(names.map(async (name) => `${sha256(await readFile(join(outDir, name)))}  ${name}\n`));
  await writeFile(join(outDir, 'SHA256SUMS'), sums.join(''));
  return [...names, 'SHA256SUMS'];
}
