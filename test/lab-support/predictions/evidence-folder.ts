import { mkdirSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Evidence } from './verdicts.ts';

/** Names the folder for the processes that tests start. */
export const FOLDER_VARIABLE = 'KUBEWRIGHT_TEST_EVIDENCE';

/** Set this to a folder to keep all evidence there. Mismatches then fail only the end of the run, and no test. */
export const COLLECTED_IN = process.env['KUBEWRIGHT_TEST_PREDICTIONS'];

let written = 0;

/** The evidence of all processes, as one file for each step. */
export class EvidenceFolder {
  readonly #fresh: string;
  readonly #taken: string;

  constructor(path: string | undefined = process.env[FOLDER_VARIABLE]) {
    if (path === undefined) throw new Error(`${FOLDER_VARIABLE} is not set`);
    this.#fresh = join(path, 'fresh');
    this.#taken = join(path, 'taken');
    for (const folder of [this.#fresh, this.#taken]) mkdirSync(folder, { recursive: true, mode: 0o700 });
  }

  /** By rename, because tests kill runs at any moment. */
  add(evidence: Evidence): void {
    written += 1;
    const path = join(this.#fresh, `${Date.now()}-${process.pid}-${written}`);
    writeFileSync(path, JSON.stringify(evidence));
    renameSync(path, `${path}.json`);
  }

  /** The evidence that no earlier call has returned. */
  takeFresh(): readonly Evidence[] {
    return namesIn(this.#fresh).map((name) => {
      renameSync(join(this.#fresh, name), join(this.#taken, name));
      return read(this.#taken, name);
    });
  }

  all(): readonly Evidence[] {
    return [this.#taken, this.#fresh].flatMap((folder) => namesIn(folder).map((name) => read(folder, name)));
  }
}

const namesIn = (folder: string): readonly string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .sort();

const read = (folder: string, name: string): Evidence =>
  JSON.parse(readFileSync(join(folder, name), 'utf8')) as Evidence;
