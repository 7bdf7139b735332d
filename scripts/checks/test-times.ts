import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';
import * as z from 'zod';

const ROOT = join(import.meta.dirname, '../..');
/** One file for each project of vitest, because projects run at the same time. */
const RECORDS = join(ROOT, 'bench/results/test-times');

const timesSchema = z.record(z.string(), z.number());
/** Seconds for each test file, with its hooks and without its imports. */
export type Times = Readonly<z.infer<typeof timesSchema>>;

export function readTimes(project: string, folder = RECORDS): Times {
  const path = join(folder, `${project}.json`);
  return existsSync(path) ? timesSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : {};
}

/** A vitest reporter that records the time of each file that has passed. Files that did not run keep their time. */
export class TestTimes implements Reporter {
  readonly #folder: string;

  constructor(folder = RECORDS) {
    this.#folder = folder;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const passed = modules.filter((module) => module.state() === 'passed');
    mkdirSync(this.#folder, { recursive: true });
    for (const [project, own] of Map.groupBy(passed, (module) => module.project.name)) {
      const measured = own.map((module) => [
        module.relativeModuleId,
        Math.round(module.diagnostic().duration / 100) / 10,
      ]);
      const times = Object.entries({ ...readTimes(project, this.#folder), ...Object.fromEntries(measured) } as Times)
        .filter(([path]) => existsSync(join(ROOT, path)))
        .sort(([a], [b]) => (a < b ? -1 : 1));
      writeFileSync(join(this.#folder, `${project}.json`), `${JSON.stringify(Object.fromEntries(times), null, 2)}\n`);
    }
  }
}
