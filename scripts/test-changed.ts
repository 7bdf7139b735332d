// Checks what differs from a commit (`--since`, by default main): types, lint and format, and the nearest of the
// affected tests. `--list` only names the tests.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { affectedTests, nearest } from './checks/affected-tests.ts';
import { changedSince, commitOf, filesOf } from './checks/checkout.ts';
import { runTiers, summarise } from './checks/run-tiers.ts';
import { changedTier } from './checks/tiers.ts';

const EXIT_USAGE = 2;
/** Most files take less than a second. Changes of the core affect hundreds, among them the slow simulations. */
const MOST_TEST_FILES = 30;
const root = join(import.meta.dirname, '..');
process.chdir(root);
const { since, list } = parseArgs({
  options: { since: { type: 'string', default: 'main' }, list: { type: 'boolean' } },
}).values;

if ((await commitOf(root, since)) === undefined) {
  console.error(`this checkout has no commit ${since}. Name another one, as in: make test-changed SINCE=HEAD~1`);
  process.exitCode = EXIT_USAGE;
} else await main();

async function main(): Promise<void> {
  const [changed, files] = await Promise.all([changedSince(root, since), filesOf(root)]);
  const rings = affectedTests(changed, files, (path) => readFileSync(path, 'utf8'));
  const tests = nearest(rings, MOST_TEST_FILES);
  const affected = rings.flat().length;
  const chosen =
    `${changed.length} files differ from ${since}, and affect ${affected} test files` +
    (tests.length === affected ? '' : `. This command runs the nearest ${tests.length}, and make test-no-lab runs all`);
  if (list || changed.length === 0) return console.log([...tests, chosen].join('\n'));
  const existing = changed.filter((path) => files.includes(path));
  const results = await runTiers([changedTier(existing, tests)]);
  console.log(chosen);
  summarise(results);
}
