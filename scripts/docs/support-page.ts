import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import { HISTORY, historySchema } from '../checks/soak-record.ts';
import { readPublisherPasses } from '../publishers/publisher-record.ts';
import { markdownTable } from './markdown-table.ts';

const ROOT = join(import.meta.dirname, '../..');
const TABLE = 'scripts/docs/support.yaml';

const rowSchema = z.strictObject({
  what: z.string(),
  every: z.array(z.string().startsWith('test/e2e/')).optional(),
  long: z.array(z.string()).optional(),
  publishers: z.string().optional(),
  simulated: z.array(z.string()).optional(),
  note: z.string().optional(),
});
type Row = z.infer<typeof rowSchema>;
type Passes = z.infer<typeof historySchema>;

const LEVELS = {
  'every change': '`make test` runs it on [lab machines](lab.md).',
  'long test': 'It has passed on lab machines, with the commit shown. Later changes may have broken it.',
  'simulation only': 'Tests use simulated machines, imitations or single programs. Try it on a spare cluster first.',
  untested: 'No test has a recorded pass. Try it on a spare cluster first.',
} as const;

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** `docs/support.md`. `test/docs` checks that the tests which it names exist. */
export function supportPage(ofPublishers: Passes = readPublisherPasses(ROOT)): string {
  const sections = z.record(z.string(), z.array(rowSchema)).parse(parse(read(TABLE)));
  const passes = historySchema.parse(JSON.parse(read(HISTORY)));
  const blocks = [
    '# Support matrix',
    `Generated from \`${TABLE}\` and the records in \`bench/results\` by \`make generate\`: do not edit.`,
    'Each system, plugin and feature has one of four levels. [Limits](limits.md) lists what kubewright cannot do.',
    markdownTable(['level', 'meaning'], Object.entries(LEVELS)),
  ];
  for (const [heading, rows] of Object.entries(sections)) {
    const cells = rows.map((row) => {
      const runs = publisherRuns(row, ofPublishers);
      return [row.what, levelOf(row, passes, runs), row.note ?? '', evidenceOf(row, passes, runs)];
    });
    blocks.push(`## ${heading}`, markdownTable(['what', 'level', 'scope', 'tests, and their last pass'], cells));
  }
  return `${blocks.join('\n\n')}\n`;
}

export function levelOf(
  { every = [], long = [], simulated = [] }: Row,
  passes: Passes,
  runs: readonly string[] = [],
): keyof typeof LEVELS {
  if (every.length > 0) return 'every change';
  if (runs.length > 0 || long.some((name) => name in passes)) return 'long test';
  return simulated.length > 0 ? 'simulation only' : 'untested';
}

function evidenceOf({ every = [], long = [], simulated = [] }: Row, passes: Passes, runs: readonly string[]): string {
  const link = (path: string): string => `[${path.replace(/^(test|src)\/(soak\/)?|\.test\.ts$/g, '')}](../${path})`;
  const withPass = (path: string): string => {
    const name = /^test\/soak\/(.*)\.test\.ts$/.exec(path)?.[1];
    if (name === undefined) return link(path);
    const pass = passes[name];
    return `${link(path)} (${pass === undefined ? 'no pass recorded' : whenOf(pass)})`;
  };
  const ofLong = long.map((name) => withPass(`test/soak/${name}.test.ts`));
  return [...every.map(link), ...ofLong, ...runs, ...simulated.map(withPass)].join(', ');
}

/** The passes of `make test-publishers` that cover this row. */
function publisherRuns({ publishers }: Row, passes: Passes): readonly string[] {
  if (publishers === undefined) return [];
  const covering = Object.entries(passes).filter(([name]) => new RegExp(publishers).test(name));
  return covering.map(([name, pass]) => `${name} (${whenOf(pass)})`);
}

export function whenOf({ day, commit, skipped }: Passes[string]): string {
  return `${day}, ${commit.slice(0, 8)}${skipped === undefined ? '' : `, without ${skipped} of its cases`}`;
}
