import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { changedSince, commitOf, digestOf, isSince } from './checkout.ts';

/** In version control: the commit with which each check last passed. */
export const HISTORY = 'bench/results/soak.json';
/** Only on this machine, and only until everything has passed: what a run with this code need not repeat. */
const PROGRESS = '.test-results/soak-progress.json';

export const passSchema = z.object({
  commit: z.string(),
  day: z.string(),
  seconds: z.number(),
  /** Tests of the file that did not run, as for want of a mirror. Absent if there are none. */
  skipped: z.number().optional(),
});
export const historySchema = z.record(z.string(), passSchema);
const progressSchema = z.object({ code: z.string(), passed: z.array(z.string()) });

/** Pages and results change no outcome, and the soak writes results itself. */
const isCode = (path: string): boolean => !/\.md$|^docs\/|^bench\/results\//.test(path);

/** Undefined if the code has changes that are not committed. */
export async function commitOfCode(root: string): Promise<string | undefined> {
  return (await changedSince(root, 'HEAD')).some(isCode) ? undefined : commitOf(root, 'HEAD');
}

export function passOf(commit: string, seconds: number): z.infer<typeof passSchema> {
  return { commit, day: new Date().toISOString().slice(0, 10), seconds: Math.round(seconds) };
}

/** Remembers which checks of `make soak` have passed, and with which code. */
export class SoakRecord {
  readonly #root: string;
  readonly #code: string;
  /** Undefined if the code has changes that are not committed. */
  readonly #commit: string | undefined;

  private constructor(root: string, code: string, commit: string | undefined) {
    this.#root = root;
    this.#code = code;
    this.#commit = commit;
  }

  static async open(root: string): Promise<SoakRecord> {
    return new SoakRecord(root, await digestOf(root, isCode), await commitOfCode(root));
  }

  /**
   * The checks that have passed neither in an unfinished run with this code,
   * nor with the commit `since` or a later one.
   */
  async pending(names: readonly string[], since?: string): Promise<readonly string[]> {
    const passed = new Set(this.#progress());
    for (const [name, { commit }] of Object.entries(this.#history()))
      if (since !== undefined && (await isSince(this.#root, commit, since))) passed.add(name);
    return names.filter((name) => !passed.has(name));
  }

  lastPass(name: string): string {
    const last = this.#history()[name];
    return last === undefined
      ? 'no pass recorded'
      : `last passed with ${last.commit.slice(0, 8)} on ${last.day}, in ${last.seconds} s`;
  }

  /**
   * A failure cancels the last pass. A result of code that was edited during the check is of no
   * version, and is dropped. So is that of a check whose tests were all skipped.
   */
  async note({
    name,
    passed,
    failed,
    skipped,
    seconds,
  }: {
    readonly name: string;
    readonly passed: number;
    readonly failed: number;
    readonly skipped?: number | undefined;
    readonly seconds: number;
  }): Promise<void> {
    if (passed + failed === 0 || (await digestOf(this.#root, isCode)) !== this.#code) return;
    if (failed === 0) this.#write(PROGRESS, { code: this.#code, passed: [...this.#progress(), name] });
    if (this.#commit === undefined) return;
    const entries = Object.entries(this.#history()).filter(([other]) => other !== name);
    if (failed === 0) entries.push([name, { ...passOf(this.#commit, seconds), skipped }]);
    this.#write(HISTORY, Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1))));
  }

  /** The next run of these checks starts from the beginning. */
  finish(names: readonly string[]): void {
    this.#write(PROGRESS, { code: this.#code, passed: this.#progress().filter((name) => !names.includes(name)) });
  }

  #progress(): readonly string[] {
    const progress = this.#read(PROGRESS, progressSchema);
    return progress?.code === this.#code ? progress.passed : [];
  }

  #history(): z.infer<typeof historySchema> {
    return this.#read(HISTORY, historySchema) ?? {};
  }

  #read<T>(path: string, schema: z.ZodType<T>): T | undefined {
    const file = join(this.#root, path);
    if (!existsSync(file)) return undefined;
    try {
      return schema.parse(JSON.parse(readFileSync(file, 'utf8')));
    } catch (cause) {
      throw new Error(`${path} is damaged: repair it, or delete it to run its checks again`, { cause });
    }
  }

  /** By rename, because a run may be killed at any moment. */
  #write(path: string, value: object): void {
    const file = join(this.#root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.new`, `${JSON.stringify(value, undefined, 2)}\n`);
    renameSync(`${file}.new`, file);
  }
}
