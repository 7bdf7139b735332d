import { existsSync, readdirSync } from 'node:fs';
import { forbiddenFor, guardedFiles, impureBuiltins, layers, packageOwners, pureFolders } from './layers.config.js';

// Tests and folders `testing/` may import anything. Other code may not import them.
const TESTS = String.raw`\.test\.ts$|/testing/`;
/** @type {(text: string) => string} */
const escape = (text) => text.replaceAll(/[$.*+?^(){}|[\]\\/]/g, String.raw`\$&`);
/** @type {(names: readonly string[]) => string} */
const anyOf = (names) => `(${names.map(escape).join('|')})`;

// Fails if the table lacks a folder of src/.
for (const entry of existsSync('src') ? readdirSync('src', { withFileTypes: true }) : []) if (entry.isDirectory()) forbiddenFor(entry.name);

const layerRules = Object.keys(layers)
  .map((folder) => ({ folder, forbidden: forbiddenFor(folder) }))
  .filter(({ forbidden }) => forbidden.length > 0)
  .map(({ folder, forbidden }) => ({
    name: `layer-${folder}`,
    comment: `src/${folder}/ may not import ${forbidden.join(', ')} (layers.config.js)`,
    severity: 'error',
    from: { path: `^src/${folder}/`, pathNot: TESTS },
    to: { path: `^src/${anyOf(forbidden)}/` },
  }));

const packageRules = Object.entries(packageOwners).map(([name, owners]) => ({
  name: `package-${name.replaceAll(/[^a-z]+/g, '-').replace(/^-/, '')}`,
  comment: `only ${owners.join(' and ')} may import ${name}`,
  severity: 'error',
  from: { path: '^src/', pathNot: [TESTS, `^src/${anyOf(owners)}/`] },
  to: { path: `(^|/)node_modules/${escape(name)}/` },
}));

const guardedRules = guardedFiles.map(({ file, importers, why }) => ({
  name: `guarded-${file.replace(/^.*\//, '').replace(/\.ts$/, '')}`,
  comment: why,
  severity: 'error',
  from: { path: '^src/', pathNot: [TESTS, ...importers.map((path) => `^${path}`)] },
  to: { path: `^${escape(file)}$` },
}));

export default {
  forbidden: [
    ...layerRules,
    ...packageRules,
    ...guardedRules,
    {
      name: 'pure-folders',
      comment: 'pure folders reach no file, program, machine or clock. Pass them the data that they need',
      severity: 'error',
      from: { path: `^src/${anyOf(pureFolders)}/`, pathNot: TESTS },
      to: { dependencyTypes: ['core'], path: `^(node:)?${anyOf(impureBuiltins)}$` },
    },
    {
      name: 'one-model-of-a-machine',
      comment: 'facts that both a deployment and an audit use belong in src/facts/machine/',
      severity: 'error',
      from: { path: '^src/(facts/(machine|probes|observe)|actions)/', pathNot: TESTS },
      to: { path: '^src/facts/audit/' },
    },
    { name: 'no-cycles', comment: 'two files may not import each other, directly or through others', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'no-tests-in-code',
      comment: 'benchmarks may use the samples of tests',
      severity: 'error',
      from: { path: '^(src|scripts)/', pathNot: [TESTS, '^scripts/bench/'] },
      to: { path: [TESTS, '^test/'] },
    },
    { name: 'no-scripts-in-src', severity: 'error', from: { path: '^src/' }, to: { path: '^scripts/' } },
    { name: 'resolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'no-dev-dependencies-in-src',
      comment: 'packages that kubewright needs at run time must be in dependencies. The bundle of the page contains its packages',
      severity: 'error',
      from: { path: '^src/', pathNot: [TESTS, '^src/page/'] },
      to: { dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'], dependencyTypesNot: ['type-only'] },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'], extensions: ['.ts', '.tsx', '.js', '.json'] },
  },
};
