import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as ts from 'typescript/sync';
import { beforeAll, describe, expect, it } from 'vitest';
import { compilerWith } from '../../scripts/compiler.ts';

const CASE_FILES = ['scope-leaks.ts', 'observed-leaks.ts'].map((name) => fileURLToPath(new URL(name, import.meta.url)));
const SCOPE_FILE = fileURLToPath(new URL('../../src/model/scope.ts', import.meta.url));
const REPORTED_FILE = fileURLToPath(new URL('../../src/model/reported.ts', import.meta.url));
const CASE = /^\/\/ (?<kind>leak|fine): (?<name>.+)$/;
const COMPILE_TIMEOUT_MS = 60_000;

interface Place {
  readonly path: string;
  readonly line: number;
}

interface Case {
  readonly path: string;
  readonly kind: string;
  readonly name: string;
  readonly firstLine: number;
  readonly lastLine: number;
}

const cases = CASE_FILES.flatMap(casesOf);

function casesOf(path: string): readonly Case[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  const starts = lines.flatMap((line, index) => {
    const { kind, name } = CASE.exec(line)?.groups ?? {};
    return kind === undefined || name === undefined ? [] : [{ path, kind, name, firstLine: index }];
  });
  return starts.map((start, index) => ({ ...start, lastLine: (starts[index + 1]?.firstLine ?? lines.length) - 1 }));
}

/**
 * Compiles the cases without their expectations. `replaced` has other texts for some files.
 * Returns the lines with errors.
 */
function linesWithErrors(replaced: ReadonlyMap<string, string>): readonly Place[] {
  const options: ts.RawCompilerOptions = {
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    types: [],
    strict: true,
    noUncheckedIndexedAccess: true,
    exactOptionalPropertyTypes: true,
    allowImportingTsExtensions: true,
    noEmit: true,
    skipLibCheck: true,
  };
  using compiler = compilerWith(replaced);
  const program = compiler.createProgram(CASE_FILES, options);
  return CASE_FILES.flatMap((path) => {
    const file = program.getSourceFile(path);
    if (file === undefined) throw new Error(`${path} is not in the program`);
    const found = [...program.getSyntacticDiagnostics(path), ...program.getSemanticDiagnostics(path)];
    return found.map(({ pos }) => ({ path, line: file.getLineAndCharacterOfPosition(pos).line }));
  });
}

const withoutExpectations = CASE_FILES.map(
  (path) => [path, readFileSync(path, 'utf8').replaceAll(/^ *\/\/ @ts-expect-error.*$/gm, '//')] as const,
);
const doesNotCompile = (one: Case, errors: readonly Place[]): boolean =>
  errors.some(({ path, line }) => path === one.path && line >= one.firstLine && line <= one.lastLine);

describe('scopes at compile time', () => {
  let errors: readonly Place[] = [];
  beforeAll(() => {
    errors = linesWithErrors(new Map(withoutExpectations));
  }, COMPILE_TIMEOUT_MS);

  it.each(cases.filter(({ kind }) => kind === 'leak'))('does not compile: $name', (leak) => {
    expect(doesNotCompile(leak, errors)).toBe(true);
  });

  it.each(cases.filter(({ kind }) => kind === 'fine'))('compiles: $name', (fine) => {
    expect(doesNotCompile(fine, errors)).toBe(false);
  });

  it('has errors in no other place', () => {
    expect(errors.filter((error) => !cases.some((one) => doesNotCompile(one, [error])))).toEqual([]);
  });

  it(
    'would let leaks through if a scoped value were a plain one (the mutant that turns these tests red)',
    { timeout: COMPILE_TIMEOUT_MS },
    () => {
      const brand = "export type ClusterScoped<T> = T & { readonly [scope]: 'cluster' };";
      const scopeSource = readFileSync(SCOPE_FILE, 'utf8');
      expect(scopeSource).toContain(brand);
      const mutant = linesWithErrors(
        new Map([
          ...withoutExpectations,
          [SCOPE_FILE, scopeSource.replace(brand, 'export type ClusterScoped<T> = T;')],
        ]),
      );
      const open = cases
        .filter((leak) => leak.kind === 'leak' && !doesNotCompile(leak, mutant))
        .map(({ name }) => name);
      expect(open).toEqual(
        expect.arrayContaining([
          'an opened value',
          'a template string',
          'concatenation by plus',
          'in an array',
          'a boolean of one host',
          'a key of a map',
          'an observed text as an entry of a ConfigMap',
        ]),
      );
    },
  );

  it(
    'would let reported values through if they were plain texts (the mutant for these)',
    { timeout: COMPILE_TIMEOUT_MS },
    () => {
      const brand = 'string & { readonly [reportedBrand]: K }';
      const reportedSource = readFileSync(REPORTED_FILE, 'utf8');
      expect(reportedSource).toContain(brand);
      const mutant = linesWithErrors(
        new Map([...withoutExpectations, [REPORTED_FILE, reportedSource.replace(brand, 'string')]]),
      );
      const open = cases
        .filter((leak) => leak.kind === 'leak' && !doesNotCompile(leak, mutant))
        .map(({ name }) => name);
      expect(open).toEqual(
        expect.arrayContaining([
          'a reported address in the proxies of other nodes',
          'a value of another kind',
          'a reported text in a manifest of other nodes',
        ]),
      );
    },
  );
});
