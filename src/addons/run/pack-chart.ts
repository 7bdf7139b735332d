import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Values } from '../../model/addon-spec.ts';
import type { ApiObject } from '../../model/api-object.ts';
import type { ProgramResult } from '../../process/run-program.ts';
import { mergeTrees } from '../../util/merge-trees.ts';
import { invalidAddon } from './addon-error.ts';
import { secretTree, type AddonInputs } from './addon-inputs.ts';
import { parseObjects } from './parse-objects.ts';
import { complaintOf, type LocalTools } from './local-tools.ts';

const GZIP_START = Buffer.from([0x1f, 0x8b]);

/** A chart as an archive on the workstation. */
export class PackedChart {
  readonly #inputs: AddonInputs;
  readonly #localTools: LocalTools;
  readonly path: string;

  constructor(inputs: AddonInputs, localTools: LocalTools, path: string) {
    this.#inputs = inputs;
    this.#localTools = localTools;
    this.path = path;
  }

  helm(words: readonly string[], secrets: AddonInputs['secrets'] = this.#inputs.secrets): Promise<ProgramResult> {
    const { entry, values } = this.#inputs;
    const all: Values = mergeTrees(values, secretTree(secrets));
    return this.#localTools.run(
      'helm',
      [...words, entry.name, this.path, `--namespace=${entry.namespace}`, '--values=-'],
      JSON.stringify(all),
    );
  }

  objectsOf({ stdout }: ProgramResult): readonly ApiObject[] {
    return parseObjects(stdout, { addon: this.#inputs.entry.name, file: 'the rendered chart' });
  }
}

export async function pack(inputs: AddonInputs, localTools: LocalTools): Promise<PackedChart> {
  const { entry, files, remote } = inputs;
  const folder = await localTools.folder();
  const path = entry.from.at === 'local' ? entry.from.path : '';
  const archive = (await remote?.bytes()) ?? files.get(path);
  if (files.get(path)?.subarray(0, GZIP_START.length).equals(GZIP_START) === false)
    throw invalidAddon(entry.name, `${path} is not the archive of a chart`, {
      hint: 'name the folder that has Chart.yaml, or a .tgz file',
    });
  if (archive !== undefined) await writeFile(join(folder, 'chart.tgz'), archive);
  else {
    const result = await localTools.run('helm', ['package', path, `--destination=${folder}`]);
    const hint = result.stderr.includes('missing in charts/') && { hint: `run helm dependency build ${path}` };
    if (result.exitCode !== 0)
      throw invalidAddon(entry.name, `${path} is not a chart that Helm can pack`, {
        details: complaintOf(result),
        ...hint,
      });
  }
  const [file = ''] = await readdir(folder);
  return new PackedChart(inputs, localTools, join(folder, file));
}
