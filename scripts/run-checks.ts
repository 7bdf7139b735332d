// Runs a suite of checks (scripts/checks/tiers.ts) to its end.
import { join } from 'node:path';
import { runTiers, summarise } from './checks/run-tiers.ts';
import { suites, type SuiteName } from './checks/tiers.ts';

const EXIT_USAGE = 2;

process.chdir(join(import.meta.dirname, '..'));
const suite = process.argv[2] ?? '';
if (isSuite(suite)) summarise(await runTiers(suites[suite]));
else {
  console.error(`usage: run-checks.ts ${Object.keys(suites).join('|')}`);
  process.exitCode = EXIT_USAGE;
}

function isSuite(name: string): name is SuiteName {
  return Object.hasOwn(suites, name);
}
