import { join } from 'node:path';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { buildPublished } from './bundle.js';

/** Maximum size of the code that every start reads before it loads the chunk of a verb. */
const MAX_START_BYTES = 140 * 1024;
/** Packages that every start may load. The others take longer to load than `--help` takes without them. */
const START_PACKAGES: readonly string[] = ['@stricli/core'];

const root = join(import.meta.dirname, '..');

const { outputs } = await buildPublished(root);

/** The entry, and the chunks and packages that Node loads with it. */
const atStart = new Set(['dist/cli.js']);
for (const file of atStart)
  for (const { kind, path } of outputs[file]?.imports ?? [])
    if (kind === 'import-statement' && !path.startsWith('node:')) atStart.add(path);

const startBytes = [...atStart].reduce((sum, file) => sum + (outputs[file]?.bytes ?? 0), 0);
const totalBytes = Object.values(outputs).reduce((sum, output) => sum + output.bytes, 0);
console.log(`dist/: ${Object.keys(outputs).length} files, ${totalBytes} bytes, ${startBytes} bytes at every start`);

const { messages, pkg } = await publint({ pkgDir: root, pack: 'npm', strict: true });
const problems = [
  ...messages.map((message) => `publint: ${formatMessage(message, pkg)}`),
  ...(startBytes > MAX_START_BYTES
    ? [`every start reads ${startBytes} bytes, at most ${MAX_START_BYTES} are allowed: load verbs lazily`]
    : []),
  ...[...atStart]
    .filter((name) => !(name in outputs) && !START_PACKAGES.includes(name))
    .map((name) => `every start loads ${name}: keep flags apart from the code of verbs`),
];
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exitCode = 1;
