import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

type Outline = readonly string[];
/** A plan that is too large has no outline. */
type Records = ReadonlyMap<string, readonly (Outline | undefined)[]>;

/** The outlines that `checks/record-plans.ts` wrote, by test, in order. */
function readRecords(directory: string): Records {
  const records = new Map<string, (Outline | undefined)[]>();
  for (const file of readdirSync(directory)) {
    for (const line of readFileSync(join(directory, file), 'utf8').trimEnd().split('\n')) {
      const { test, lines } = JSON.parse(line) as { readonly test: string; readonly lines?: Outline };
      records.set(test, [...(records.get(test) ?? []), lines]);
    }
  }
  return records;
}

const onlyIn = (lines: Outline, others: Outline): Outline => lines.filter((line) => !others.includes(line));
/** Without numbers, the same difference on several nodes is one line. */
const general = (line: string): string => line.replaceAll(/\b(cp|w)-\d+/g, '$1-N');

const [before, after] = process.argv.slice(2).map(readRecords);
if (before === undefined || after === undefined) throw new Error('usage: compare-plans.ts BEFORE AFTER');
const differences = new Map<string, Set<string>>();
let [compared, same, large, unpaired] = [0, 0, 0, 0];
for (const test of new Set([...before.keys(), ...after.keys()])) {
  const [olds = [], news = []] = [before.get(test), after.get(test)];
  unpaired += Math.abs(olds.length - news.length);
  for (const [index, old] of olds.slice(0, news.length).entries()) {
    const now = news[index];
    if (old === undefined || now === undefined) {
      large += 1;
      continue;
    }
    const lines = [...onlyIn(old, now).map((line) => `- ${line}`), ...onlyIn(now, old).map((line) => `+ ${line}`)];
    compared += 1;
    if (lines.length === 0) same += 1;
    for (const line of lines.map(general)) differences.set(line, (differences.get(line) ?? new Set()).add(test));
  }
}
const byStep = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a.slice(2).localeCompare(b.slice(2));
for (const [line, tests] of [...differences].sort(byStep))
  process.stdout.write(`${line}\t${tests.size} tests, such as ${[...tests][0]}\n`);
process.stdout.write(`${same} of ${compared} plans are the same\n`);
process.stdout.write(`${unpaired + large} plans were skipped: ${unpaired} in only one folder, ${large} too large\n`);
