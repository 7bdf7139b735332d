// Runs the long tests that have not passed yet, or lists them (`--list`). With `--since COMMIT`, a pass with that commit or a later one counts too.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runProgram } from '../src/process/run-program.ts';
import { commitOf } from './checks/checkout.ts';
import { runTiers, summarise } from './checks/run-tiers.ts';
import { SAVED_LAB_NAME } from './checks/soak-files.ts';
import { SoakRecord } from './checks/soak-record.ts';
import { soakTiers } from './checks/tiers.ts';

const EXIT_USAGE = 2;
const root = join(import.meta.dirname, '..');
process.chdir(root);
const { since, list } = parseArgs({ options: { since: { type: 'string' }, list: { type: 'boolean' } } }).values;

if (since !== undefined && (await commitOf(root, since)) === undefined) {
  console.error(`this checkout has no commit ${since}`);
  process.exitCode = EXIT_USAGE;
} else await main();

async function main(): Promise<void> {
  const record = await SoakRecord.open(root);
  // Blocking tiers prepare the others. They are quick if nothing is missing, and always run.
  const names = soakTiers.flatMap(({ blocking, checks }) => (blocking ? [] : checks.map(({ name }) => name)));
  const pending = await record.pending(names, since);
  if (list) for (const name of pending) console.log(`${name.padEnd(32)}${record.lastPass(name)}`);
  console.log(`${pending.length} of ${names.length} have not passed ${since === undefined ? 'in this run' : `since ${since}`}`);
  if (list) return;
  const left = soakTiers.map((tier) => ({ ...tier, checks: tier.checks.filter(({ name }) => (tier.blocking ? pending.length > 0 : pending.includes(name))) }));
  const results = await runTiers(left, async (result) => (names.includes(result.name) ? record.note(result) : undefined));
  if (results.every(({ failed }) => failed === 0)) {
    record.finish();
    await runProgram('bin/kubewright', ['lab', 'down', '--name', SAVED_LAB_NAME], { expect: 'any' });
  } else console.log('To continue, run the same command again. It skips what has passed with this code.');
  summarise(results);
}
