import { existsSync, readdirSync } from 'node:fs';
import {
  folderOrder,
  forbiddenFor,
  guardedFiles,
  impureBuiltins,
  layers,
  operationLists,
  packageOwners,
  pureFolders,
  topicFolders,
  topics,
} from './layers.config.js';

// Tests and folders `testing/` may import anything. Other code may not import them.
const TESTS = String.raw`\.test\.ts$|/testing/`;
/** @type {(text: string) => string} */
const escape = (text) => text.replaceAll(/[$.*+?^(){}|[\]\\/]/g, String.raw`\$&`);
/** @type {(names: readonly string[]) => string} */
const anyOf = (names) => `(${names.map(escape).join('|')})`;

/** @type {(path: string) => readonly string[]} */
function foldersIn(path) {
  const entries = existsSync(path) ? readdirSync(path, { withFileTypes: true }) : [];
  return entries.filter((entry) => entry.isDirectory() && entry.name !== 'testing').map(({ name }) => name);
}

/** @type {(path: string, known: readonly string[]) => void} */
function expectOnly(path, known) {
  const unknown = foldersIn(path).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`folder ${path}/${unknown} is not in layers.config.js`);
}

const topicPaths = topics.flatMap((topic) =>
  topic === 'operations' ? foldersIn('src/operations').map((name) => `src/operations/${name}`) : [`src/${topic}`],
);
expectOnly('src', [...Object.keys(layers), ...topics]);
for (const path of topicPaths) expectOnly(path, Object.keys(topicFolders));
for (const [layer, order] of Object.entries(folderOrder)) expectOnly(`src/${layer}`, order);

/** @type {(layer: string) => string | undefined} */
const topicFolderOf = (layer) => Object.keys(topicFolders).find((name) => topicFolders[name] === layer);

/**
 * Patterns for a folder of `src/`. For a layer, they include its folder in each topic.
 * @type {(folder: string) => string[]}
 */
function pathsOf(folder) {
  const inTopic = topicFolderOf(folder);
  return [`^src/${escape(folder)}/`, ...(inTopic === undefined ? [] : [`^${anyOf(topicPaths)}/${inTopic}/`])];
}

const orderRules = Object.entries(folderOrder).flatMap(([layer, order]) => {
  const paths = order.map((name) =>
    topics.includes(name) ? `^src/${name}/${topicFolderOf(layer)}/` : `^src/${layer}/${name}/`,
  );
  return paths.slice(0, -1).map((path, index) => ({
    name: `order-${layer}`,
    comment: 'a folder may import only those before it in folderOrder (layers.config.js)',
    severity: 'error',
    from: { path, pathNot: TESTS },
    to: { path: paths.slice(index + 1) },
  }));
});

const AN_OPERATION = '^src/operations/([^/]+)/';
const NOT_THE_CORE = [TESTS, AN_OPERATION, '^src/sim/'];

const operationRules = [
  {
    name: 'operations-apart',
    comment: 'no operation imports another. Move the code that both need below them',
    severity: 'error',
    from: { path: AN_OPERATION, pathNot: TESTS },
    to: { path: '^src/operations/', pathNot: '^src/operations/$1/' },
  },
  {
    name: 'operations-through-lists',
    comment: 'the core reaches operations only through operationLists (layers.config.js)',
    severity: 'error',
    from: { path: '^src/', pathNot: [...NOT_THE_CORE, `^${anyOf(operationLists)}$`] },
    to: { path: AN_OPERATION },
  },
  {
    name: 'adoptable-above-the-core',
    severity: 'error',
    from: { path: '^src/', pathNot: [...NOT_THE_CORE, '^src/adoptable/'] },
    to: { path: '^src/adoptable/' },
  },
];

const layerRules = Object.keys(layers)
  .map((folder) => ({ folder, forbidden: forbiddenFor(folder) }))
  .filter(({ forbidden }) => forbidden.length > 0)
  .map(({ folder, forbidden }) => ({
    name: `layer-${folder}`,
    comment: `src/${folder}/ may not import ${forbidden.join(', ')} (layers.config.js)`,
    severity: 'error',
    from: { path: pathsOf(folder), pathNot: TESTS },
    to: { path: forbidden.flatMap(pathsOf) },
  }));

const packageRules = Object.entries(packageOwners).map(([name, owners]) => ({
  name: `package-${name.replaceAll(/[^a-z]+/g, '-').replace(/^-/, '')}`,
  comment: `only ${owners.join(' and ')} may import ${name}`,
  severity: 'error',
  from: { path: '^src/', pathNot: [TESTS, ...owners.flatMap(pathsOf)] },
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
    ...orderRules,
    ...operationRules,
    ...packageRules,
    ...guardedRules,
    {
      name: 'pure-folders',
      comment: 'pure folders reach no file, program, machine or clock. Pass them the data that they need',
      severity: 'error',
      from: { path: pureFolders.flatMap(pathsOf), pathNot: TESTS },
      to: { dependencyTypes: ['core'], path: `^(node:)?${anyOf(impureBuiltins)}$` },
    },
    {
      name: 'independent-pods',
      comment: 'the model of pods judges the product, so it shares no code with it',
      severity: 'error',
      from: { path: '^src/sim/pods/', pathNot: TESTS },
      to: { pathNot: '^src/sim/pods/' },
    },
    {
      name: 'no-cycles',
      comment: 'two files may not import each other, directly or through others',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'no-tests-in-code',
      comment: 'benchmarks, the simulation and what asks real API servers may use the helpers of tests',
      severity: 'error',
      from: { path: '^(src|scripts)/', pathNot: [TESTS, '^scripts/(bench/|generate-api-additions)', '^src/sim/'] },
      to: { path: [TESTS, '^test/'] },
    },
    { name: 'no-scripts-in-src', severity: 'error', from: { path: '^src/' }, to: { path: '^scripts/' } },
    { name: 'resolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'no-dev-dependencies-in-src',
      comment:
        'packages that kubewright needs at run time must be in dependencies. ' +
        'The bundle of the page contains its packages',
      severity: 'error',
      from: { path: '^src/', pathNot: [TESTS, '^src/web-ui/'] },
      to: { dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'], dependencyTypesNot: ['type-only'] },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.js', '.json'],
    },
  },
};
