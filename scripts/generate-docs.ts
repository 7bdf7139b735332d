// Writes the pages that are generated from the source.
// With --check it writes nothing, and fails if a page is out of date.
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isForNewFiles, knownVersions } from '../src/catalogue/catalogue.ts';
import { allowPage } from './docs/allow-page.ts';
import { withKubeBench } from './docs/cis-exceptions.ts';
import { clusterFilePage } from './docs/cluster-file-page.ts';
import { commandsPage } from './docs/commands-page.ts';
import { countsPage } from './docs/counts-page.ts';
import { errorsPage } from './docs/errors-page.ts';
import { performancePage, withHeadlineFigures } from './docs/performance-page.ts';
import { RULE_FOLDERS, rulePages } from './docs/rule-pages.ts';
import { supportPage } from './docs/support-page.ts';
import { variablesPage } from './docs/variables-page.ts';
import { verifyCodesPage } from './docs/verify-codes-page.ts';

const root = join(import.meta.dirname, '..');

const documents: Readonly<Record<string, () => string | Promise<string>>> = {
  'README.md': () => withNewestRelease(withHeadlineFigures(readFileSync(join(root, 'README.md'), 'utf8'))),
  'docs/allow.md': allowPage,
  'docs/cluster-file.md': clusterFilePage,
  'docs/commands.md': commandsPage,
  'docs/design/counts.md': countsPage,
  'docs/errors.md': errorsPage,
  'docs/kubespray-variables.md': variablesPage,
  'docs/performance.md': performancePage,
  'docs/security.md': () => withKubeBench(readFileSync(join(root, 'docs/security.md'), 'utf8')),
  'docs/support.md': supportPage,
  'docs/verify-codes.md': verifyCodesPage,
  ...rulePages(),
};

const isCheck = process.argv.includes('--check');

for (const [path, make] of Object.entries(documents)) {
  const file = join(root, path);
  const made = await make();
  if (isCheck) {
    if (textOf(file) !== made) complain(`${path} is outdated`);
    continue;
  }
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, made);
}

// Remove the pages of rules that no longer exist.
for (const path of RULE_FOLDERS.flatMap(pagesIn).filter((page) => page.endsWith('.md') && !(page in documents))) {
  if (isCheck) complain(`${path} is the page of a rule that no longer exists`);
  else rmSync(join(root, path));
}

/** The README's cluster file has the release that `init` writes if the sources offer no newer one. */
function withNewestRelease(readme: string): string {
  return readme.replace(/(?<=^ {2}kubernetes:\n {4}version: ).+/m, knownVersions().findLast(isForNewFiles) ?? '');
}

function complain(what: string): void {
  console.error(`${what}: run \`make generate\` and commit it`);
  process.exitCode = 1;
}

function pagesIn(folder: string): readonly string[] {
  try {
    return readdirSync(join(root, folder)).map((name) => `${folder}/${name}`);
  } catch {
    // Nothing was generated yet.
    return [];
  }
}

function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // A missing file differs from any text.
    return undefined;
  }
}
