// Runs the long tests that have not passed yet, or lists them (`--list`).
// `--topic` takes topics or single tests, with commas.
// With `--since COMMIT`, a pass with that commit or a later one counts too.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runProgram } from '../src/process/run-program.ts';
import { commitOf } from './checks/checkout.ts';
import { runTiers, summarise } from './checks/run-tiers.ts';
import { SAVED_LAB_NAME, soakNames, soakTiers, soakTopics } from './checks/soak-files.ts';
import { SoakRecord } from './checks/soak-record.ts';
import { allKindsTested } from './checks/tiers.ts';

const EXIT_USAGE = 2;
const root = join(import.meta.dirname, '..');
process.chdir(root);
const { topic, since, list } = parseArgs({
  options: { topic: { type: 'string' }, since: { type: 'string' }, list: { type: 'boolean' } },
}).values;
const wanted = topic?.split(',');
const unknown = wanted?.find((word) => soakNames(word).length === 0);

if (unknown !== undefined) {
  console.error(`there is no topic or long test "${unknown}". The topics are: ${soakTopics().join(', ')}`);
  process.exitCode = EXIT_USAGE;
} else if (since !== undefined && (await commitOf(root, since)) === undefined) {
  console.error(`this checkout has no commit ${since}`);
  process.exitCode = EXIT_USAGE;
} else await main();

async function main(): Promise<void> {
  const record = await SoakRecord.open(root);
  const names = wanted === undefined ? soakNames() : [...new Set(wanted.flatMap(soakNames))];
  const pending = await record.pending(names, since);
  if (list) for (const name of pending) console.log(`${name.padEnd(36)}${record.lastPass(name)}`);
  console.log(
    `${pending.length} of ${names.length} have not passed ${since === undefined ? 'in this run' : `since ${since}`}`,
  );
  if (list) return;
  const tiers = [...soakTiers(pending), ...(wanted === undefined ? [allKindsTested] : [])];
  const results = await runTiers(tiers, async (result) =>
    names.includes(result.name) ? record.note(result) : undefined,
  );
  if (results.every(({ failed }) => failed === 0)) {
    record.finish(names);
    // After a topic, the saved cluster stays for the next one.
    if (wanted === undefined)
      await runProgram('bin/kubewright', ['lab', 'down', '--name', SAVED_LAB_NAME], { expect: 'any' });
  } else console.log('To continue, run the same command again. It skips what has passed with this code.');
  // docs/support.md shows the records.
  await runProgram(process.execPath, ['scripts/generate-docs.ts'], {
    expect: 'any',
    onLine: (line) => console.log(line),
  });
  summarise(results);
}
