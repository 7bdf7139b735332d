// Lists each default that is behind upstream, and fails if one lacks a patch release.
// `--raise` takes names with commas, or `all`. docs/design/defaults.md has the steps.
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureArtifacts } from '../src/artifacts/ensure-artifacts.ts';
import { publicSites } from '../src/artifacts/upstream/sites.ts';
import { runProgram } from '../src/process/run-program.ts';
import { defaults, laterThan, raise, type Workbench } from './catalogue/defaults.ts';

const EXIT_USAGE = 2;
const root = join(import.meta.dirname, '..');
const { signal } = new AbortController();
const wanted = parseArgs({ options: { raise: { type: 'string' } } }).values.raise?.split(',') ?? [];
const names = [...new Set(defaults.flatMap(({ name, raising }) => (raising === undefined ? [] : name)))];
if (wanted.some((name) => name !== 'all' && !names.includes(name))) {
  console.error(`RAISE takes all, or some of ${names.join(',')}`);
  process.exit(EXIT_USAGE);
}

async function tagsOf(module: string): Promise<readonly string[]> {
  const env = { GOFLAGS: undefined, GOWORK: 'off', GOTOOLCHAIN: 'local' };
  const { stdout } = await runProgram('go', ['list', '-m', '-versions', module], { cwd: tmpdir(), env });
  const tags = stdout.trim().split(' ').slice(1);
  if (tags.length === 0) throw new Error(`the Go module proxy lists no release of ${module}`);
  return tags;
}

const edited = new Set<string>();
const bench: Workbench = {
  sites: publicSites,
  asking: { signal },
  build: (release, program) => ensureArtifacts(release, [program], { signal }),
  edit: (file, change) => {
    const path = join(root, 'src/catalogue', file);
    writeFileSync(path, change(readFileSync(path, 'utf8')));
    edited.add(path);
  },
  say: console.error,
};

let behind = 0;
for (const each of defaults) {
  const { patches, newest } = laterThan(each.version, await tagsOf(each.module));
  const raised = wanted.includes('all') || wanted.includes(each.name) ? await raise(each, patches, bench) : undefined;
  const isBehind = patches.length > 0 && raised !== patches[0];
  const remarks = [
    raised && `raised to ${raised}`,
    isBehind && `behind ${patches[0]}${each.raising === undefined ? ', which you must raise by hand' : ''}`,
    newest && `newest minor version: ${newest}`,
  ].filter((remark) => typeof remark === 'string');
  console.log(`${each.name.padEnd(16)}${each.version.padEnd(10)}${remarks.join('; ') || 'current'}`);
  if (isBehind) behind += 1;
}
if (edited.size > 0) await runProgram(join(root, 'node_modules/.bin/oxfmt'), [...edited], { cwd: root });
console.log(
  `${behind} of ${defaults.length} lack a patch release${behind > 0 ? '. To raise them: make defaults RAISE=all' : ''}`,
);
if (behind > 0) process.exitCode = 1;
