import { defaultVersion } from '../../src/catalogue/catalogue.ts';
import type { Check } from './check.ts';

/** Checks that belong together. Tiers run one after the other, the checks of a tier at most `atOnce` at a time. */
export interface Tier {
  readonly name: string;
  readonly checks: readonly Check[];
  readonly atOnce: number;
  /** Needs the lab, so Linux and root. */
  readonly onTheLab?: boolean;
  /** When it fails, the tiers after it cannot run and count as failed. */
  readonly blocking?: boolean;
}

const bin = (name: string): string => `node_modules/.bin/${name}`;
/** Path of a check's cache. Caches depend on the contents of files, and a clean checkout has none. */
const cached = (name: string): string => `node_modules/.cache/${name}`;
const script = (name: string, ...args: string[]): readonly [string, ...string[]] => [
  process.execPath,
  `scripts/${name}.ts`,
  ...args,
];

const types: Check = { name: 'types', command: [bin('tsc'), '-p', '.'] };
/** The page has the types of a browser, which the rest must not see. */
const pageTypes: Check = { name: 'types of the page', command: [bin('tsc'), '-p', 'src/web-ui'] };

const staticChecks: readonly Check[] = [
  types,
  { name: 'lint', command: [bin('oxlint')] },
  pageTypes,
  { name: 'dead code', command: [bin('knip'), '--no-progress', '--cache', '--cache-location', cached('knip')] },
  {
    name: 'layers',
    command: [
      bin('depcruise'),
      '--config',
      '.dependency-cruiser.mjs',
      '--cache',
      cached('dependency-cruiser'),
      '--cache-strategy',
      'content',
      'src',
      'scripts',
    ],
  },
  { name: 'format', command: [bin('oxfmt'), '--check'] },
  { name: 'generated', command: script('generate-docs', '--check') },
];

/** With this variable, `vitest.config.ts` leaves out `slowTests`. */
const fast: Tier = {
  name: 'fast',
  atOnce: 2,
  checks: [{ name: 'unit', vitestProject: 'unit', env: { KUBEWRIGHT_TEST_FAST: '1' } }, ...staticChecks],
};

/** The other checks take turns next to the unit tests, which last longest. */
const noLab: Tier = {
  name: 'no lab',
  atOnce: 2,
  checks: [
    { name: 'unit', vitestProject: 'unit' },
    ...staticChecks,
    { name: 'protocol', vitestProject: 'protocol' },
    { name: 'browser', vitestProject: 'browser' },
    { name: 'build', command: script('build') },
  ],
};

/** Builds the programs and images of a release that the cache lacks. */
export function ensureRelease(version: string): Check {
  return {
    name: `artifacts ensure ${version}`,
    command: ['bin/kubewright', 'artifacts', 'ensure', '--source', 'go', '--kubernetes', version],
  };
}

/**
 * The tests use artifacts that are built from Go modules.
 * Builds those that are missing in the cache, which takes a quarter of an hour the first time.
 */
const ready: Tier = {
  name: 'ready',
  atOnce: 1,
  blocking: true,
  checks: [ensureRelease(defaultVersion)],
};
const artifacts: Tier = { name: 'artifacts', atOnce: 1, checks: [{ name: 'artifacts', vitestProject: 'artifacts' }] };
const e2e: Tier = { name: 'e2e', atOnce: 1, onTheLab: true, checks: [{ name: 'e2e', vitestProject: 'e2e' }] };

/** After all long tests, every kind of action must have met a machine, or be exempt. */
export const allKindsTested: Tier = {
  name: 'kinds',
  atOnce: 1,
  checks: [
    { name: 'kinds of actions', command: [process.execPath, 'test/lab-support/predictions/judge-predictions.ts'] },
  ],
};

/** The tiers that `make test-fast`, `make test-no-lab` and `make test` run. */
export const suites = {
  fast: [fast],
  'no-lab': [noLab],
  test: [noLab, ready, artifacts, e2e],
} as const satisfies Record<string, readonly Tier[]>;

export type SuiteName = keyof typeof suites;

/** The checks of `make test-changed`. Without files, each of these programs would take all files. */
export function changedTier(files: readonly string[], tests: readonly string[]): Tier {
  const code = files.filter((path) => /\.(tsx?|js|mjs)$/.test(path));
  const isProtocol = (path: string): boolean => path.startsWith('test/protocol/');
  const over = (paths: readonly string[], check: Check): readonly Check[] => (paths.length === 0 ? [] : [check]);
  const project = (name: string, paths: readonly string[]): readonly Check[] =>
    over(paths, { name, vitestProject: name, files: paths });
  const unit = tests.filter((path) => !isProtocol(path));
  const ofPage = files.filter((path) => /^(src\/web-ui|src\/cli\/web-ui|test\/browser)\//.test(path));
  return {
    name: 'changed',
    atOnce: 2,
    checks: [
      ...project('unit', unit),
      types,
      ...project('protocol', tests.filter(isProtocol)),
      ...over(ofPage, { name: 'browser', vitestProject: 'browser' }),
      ...over(ofPage, pageTypes),
      ...over(code, { name: 'lint', command: [bin('oxlint'), '--no-error-on-unmatched-pattern', ...code] }),
      ...over(files, {
        name: 'format',
        command: [bin('oxfmt'), '--check', '--no-error-on-unmatched-pattern', ...files],
      }),
    ],
  };
}
