// Takes a cluster through its life on a publisher's cloud image, with upstream's downloads.
// See docs/design/publishers.md.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { defaultVersion, type KnownVersion } from '../src/catalogue/catalogue.ts';
import { AppError } from '../src/errors/app-error.ts';
import { cloudImages, type CloudSystem } from '../src/lab/cloud/cloud-images.ts';
import { requireLabHost } from '../src/lab/lab-requirements.ts';
import { commitOfCode, passOf } from './checks/soak-record.ts';
import { supportPage } from './docs/support-page.ts';
import { runClusterLife, type Life } from './publishers/cluster-life.ts';
import { startLabProxy } from './publishers/lab-proxy.ts';
import { notePublisherResult, PUBLISHER_RECORDS } from './publishers/publisher-record.ts';

/** The minor version before the default one, so that the upgrade drains the nodes. */
const FIRST_VERSION: KnownVersion = '1.35.12';
const root = join(import.meta.dirname, '..');

try {
  await main();
} catch (error) {
  if (!(error instanceof AppError)) throw error;
  console.error([`test-publishers: ${error.message}`, ...error.details, error.hint].join('\n'));
  process.exitCode = error.exitCode;
}

async function main(): Promise<void> {
  const text = { type: 'string', default: '' } as const;
  const { values } = parseArgs({ options: { os: text, plugin: text, suite: text } });
  const system = oneOf('OS', values.os, Object.keys(cloudImages) as CloudSystem[]);
  const plugin = oneOf('PLUGIN', values.plugin || 'flannel', ['flannel', 'calico', 'cilium']);
  const suite = values.suite === '' ? undefined : oneOf('SUITE', values.suite, ['network', 'policies', 'all']);
  await requireLabHost({ isVm: true, isCloud: true });
  const name = [system, plugin, suite].filter((word) => word !== undefined).join('-');
  // Ctrl-C ends only the current command, so that the lab is removed.
  process.once('SIGINT', () => console.error('test-publishers: interrupted'));
  await runAndRecord(name, {
    system,
    plugin,
    suite,
    source: 'upstream',
    versions: [FIRST_VERSION, defaultVersion],
    directory: join(root, '.test-results/publishers', name),
    startProxy: startLabProxy,
  });
}

function oneOf<T extends string>(variable: string, value: string, choices: readonly T[]): T {
  const chosen = choices.find((choice) => choice === value);
  if (chosen !== undefined) return chosen;
  const problem = value === '' ? 'is missing' : `cannot be "${value}"`;
  throw new AppError('usage', `${variable} ${problem}`, { hint: `write one of: ${choices.join(', ')}` });
}

async function runAndRecord(name: string, life: Life): Promise<void> {
  const commit = await commitOfCode(root);
  const isFromPublishers = !process.env['KUBEWRIGHT_UPSTREAM_MIRROR'] && !process.env['KUBEWRIGHT_UPSTREAM_DIGESTS'];
  let hasPassed = false;
  try {
    await runClusterLife(life);
    hasPassed = true;
  } finally {
    console.log(`test-publishers: ${name} ${hasPassed ? 'passed' : `failed. See ${life.directory}`}`);
    if (isFromPublishers && commit !== undefined && commit === (await commitOfCode(root))) {
      notePublisherResult(root, name, hasPassed ? passOf(commit, process.uptime()) : 'failed');
      await writeFile(join(root, 'docs/support.md'), supportPage());
      console.log(`test-publishers: updated ${PUBLISHER_RECORDS} and docs/support.md`);
    } else console.log('test-publishers: runs with uncommitted code, a mirror or your own digests are not recorded');
  }
}
