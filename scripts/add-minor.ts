// Adds the next minor version of Kubernetes to the catalogue, or compares a known one with its programs.
// docs/design/new-minor.md has the steps.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { askKubeadm } from '../src/app/releases/kubeadm-tags.ts';
import { ASKED_ARTIFACTS, openPrograms, type ReleasePrograms } from '../src/app/releases/release-programs.ts';
import { releaseWith } from '../src/app/releases/settle-release.ts';
import { sourceForVersion } from '../src/app/releases/source-for-version.ts';
import { hostArchitecture } from '../src/artifacts/architecture.ts';
import { minorOf } from '../src/catalogue/catalogue.ts';
import { runProgram } from '../src/process/run-program.ts';
import { compareWith, entryText, withRelease } from './catalogue/minor-entry.ts';

const root = join(import.meta.dirname, '..');
const { signal } = new AbortController();
const [version = '', folder] = process.argv.slice(2);
const minor = minorOf(version);
if (minor === undefined) {
  console.error('usage: add-minor.ts VERSION [FOLDER], with a release of the next minor version or of a known one');
  process.exit(2);
}

async function programsOfSource(): ReturnType<typeof openPrograms> {
  const source = await sourceForVersion(version, undefined, { signal, onProgress: console.error });
  const obtained = await source.obtain(new Map([[hostArchitecture(), ASKED_ARTIFACTS]]));
  return openPrograms(source.release, obtained.get(hostArchitecture()), signal);
}

await using opened = folder === undefined ? await programsOfSource() : undefined;
const programs: ReleasePrograms = opened ?? {
  kubernetes: version,
  pathOf: async (name) => resolve(folder ?? '', name),
  signal,
};
const release = releaseWith(version, await askKubeadm(await programs.pathOf('kubeadm'), version, signal));
const { changes, toJudge } = await compareWith(minor, programs, release);

if (minor.presumedFrom === undefined) {
  const isSame = Object.keys({ ...changes.flags, ...changes.fields }).length === 0;
  console.log(`${version} has ${JSON.stringify(release.tags)}`);
  console.log(isSame ? `its programs fit the entry of ${minor.minor}` : JSON.stringify(changes, undefined, 2));
  if (!isSame) process.exitCode = 1;
} else {
  const entry = join(root, `src/catalogue/kubernetes-${minor.minor}.ts`);
  const catalogue = join(root, 'src/catalogue/catalogue.ts');
  writeFileSync(catalogue, withRelease(readFileSync(catalogue, 'utf8'), minor.presumedFrom, release));
  writeFileSync(entry, entryText(minor.presumedFrom, minor.minor, changes));
  await runProgram(join(root, 'node_modules/.bin/oxfmt'), [entry, catalogue], { cwd: root });
  console.log(`wrote ${entry} and ${catalogue}`);
}
console.log('\nTo judge:');
for (const line of [...toJudge, 'what no program prints: see docs/design/new-minor.md']) console.log(`- ${line}`);
