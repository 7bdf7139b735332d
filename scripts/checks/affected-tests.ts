import { posix } from 'node:path';

/** Tests without lab machines and built artifacts: the projects `unit` and `protocol`. */
const QUICK_TEST = /^(?!test\/(e2e|soak|artifacts|browser)\/).*\.test\.ts$/;
const CODE = /\.(ts|js|mjs)$/;
/** Types do not exist when a test runs. The type check covers them. */
const TYPE_IMPORT = /^(import|export) type [^;]*;/gm;
/** A relative path, or that of a program below `src`. */
const NAMED_PATH = /'(\.\.?\/[^'\n]+|\w[\w/-]+\.(?:sh|awk|pl))'/g;

/** Tests that read a file without importing it. */
const READERS: readonly (readonly [changed: RegExp, tests: RegExp])[] = [
  [/\.md$|^examples\/|^Makefile$|^layers\.config\.js$/, /^test\/docs\//],
  [/^(Makefile|package\.json|layers\.config\.js|\.dependency-cruiser\.mjs|bin\/.*)$/, /^test\/tooling\//],
  [/^examples\/workflows\//, /^test\/tooling\/workflows\./],
];
const AFFECTS_ALL = /^(package-lock\.json|vitest\.config\.ts|tsconfig\.json|scripts\/checks\/seed-properties\.ts)$/;

/**
 * The tests that the changed files can affect, in rings: first the changed tests and those next to a changed file, then
 * those that import it, then those that import it through one more file, and so on.
 * A nearer test is more likely to notice a fault, and is usually quicker.
 */
export function affectedTests(
  changed: readonly string[],
  files: readonly string[],
  read: (path: string) => string,
): readonly (readonly string[])[] {
  const tests = files.filter((path) => QUICK_TEST.test(path));
  const importers = importersOf(files, read);
  const seen = new Set<string>();
  const unseen = (paths: readonly string[]): readonly string[] =>
    paths.filter((path) => !seen.has(path) && seen.add(path));
  const rings: (readonly string[])[] = [];
  let ring = unseen(changed.flatMap((path) => [path, ...testsOf(path, tests)]));
  while (ring.length > 0) {
    rings.push(ring);
    ring = unseen(ring.flatMap((path) => importers.get(path) ?? []));
  }
  if (changed.some((path) => AFFECTS_ALL.test(path))) rings.push(unseen(tests));
  return rings.map((paths) => tests.filter((test) => paths.includes(test))).filter((paths) => paths.length > 0);
}

/** Whole rings from the nearest on, as long as they fit. The first one is always among them. */
export function nearest(rings: readonly (readonly string[])[], most: number): readonly string[] {
  const tooMany = rings.findIndex((_, index) => index > 0 && rings.slice(0, index + 1).flat().length > most);
  return (tooMany === -1 ? rings : rings.slice(0, tooMany)).flat();
}

function importersOf(files: readonly string[], read: (path: string) => string): ReadonlyMap<string, readonly string[]> {
  const importers = new Map<string, string[]>();
  for (const file of files.filter((each) => CODE.test(each))) {
    for (const [, path = ''] of read(file).replaceAll(TYPE_IMPORT, '').matchAll(NAMED_PATH)) {
      const imported = posix.join(path.startsWith('.') ? posix.dirname(file) : 'src', path);
      importers.set(imported, [...(importers.get(imported) ?? []), file]);
    }
  }
  return importers;
}

function testsOf(path: string, tests: readonly string[]): readonly string[] {
  const readers = READERS.flatMap(([changed, reading]) =>
    changed.test(path) ? tests.filter((test) => reading.test(test)) : [],
  );
  if (CODE.test(path)) return [...readers, ...tests.filter((test) => test === path.replace(CODE, '.test.ts'))];
  return readers.length > 0 ? readers : testsAround(posix.dirname(path), tests);
}

/** Recorded files and snapshots belong to the tests of the nearest folder above them that has any. */
function testsAround(folder: string, tests: readonly string[]): readonly string[] {
  if (!folder.includes('/')) return [];
  const inside = tests.filter((test) => test.startsWith(`${folder}/`));
  return inside.length > 0 ? inside : testsAround(posix.dirname(folder), tests);
}
