import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type * as z from 'zod';
import { passSchema } from '../checks/soak-record.ts';

/** One file for each combination, so that the results of several hosts merge by copying. */
export const PUBLISHER_RECORDS = 'bench/results/publishers';

type Pass = z.infer<typeof passSchema>;

/** The last passes, by `OS-PLUGIN` or `OS-PLUGIN-SUITE`. */
export function readPublisherPasses(root: string): Readonly<Record<string, Pass>> {
  const folder = join(root, PUBLISHER_RECORDS);
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith('.json')) : [];
  const passIn = (file: string): Pass => passSchema.parse(JSON.parse(readFileSync(join(folder, file), 'utf8')));
  return Object.fromEntries(files.sort().map((file) => [basename(file, '.json'), passIn(file)]));
}

/** A failure cancels the last pass. */
export function notePublisherResult(root: string, name: string, result: Pass | 'failed'): void {
  const folder = join(root, PUBLISHER_RECORDS);
  const file = join(folder, `${name}.json`);
  if (result === 'failed') return rmSync(file, { force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, `${JSON.stringify(result, undefined, 2)}\n`);
}
