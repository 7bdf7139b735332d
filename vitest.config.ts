import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { HookTimes } from './scripts/checks/hook-times.ts';
import { NO_LAB_TESTS } from './scripts/checks/no-lab-tests.ts';
import { slowTests } from './scripts/checks/slow-tests.ts';
import { TestTimes } from './scripts/checks/test-times.ts';

const MINUTE_MS = 60_000;
const LAB_TIMEOUT_MS = 20 * MINUTE_MS;

/** Runs files in the order of their names. Tests on the lab share a cluster, and those that change it come last. */
class ByName extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files.toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1));
  }
}

/**
 * A log of CI has only the message of a failed test, so it must name what was found.
 * By default, values end after 40 characters.
 */
const chaiConfig = { truncateThreshold: 2000 };

const setupFiles = [
  'scripts/checks/seed-properties.ts',
  ...('KUBEWRIGHT_RECORD_PLANS' in process.env ? ['scripts/checks/record-plans.ts'] : []),
];

/**
 * All test files share their loaded modules, because loading these for each file would take longer than the tests.
 * Tests must undo what they change in the process.
 */
const oneModuleGraph = {
  chaiConfig,
  isolate: false,
  maxWorkers: 2,
  setupFiles,
  // Hooks remove scratch files. A disk that discards each freed block needs several milliseconds for each.
  hookTimeout: 3 * MINUTE_MS,
  // Node runs the sources itself. With Vite's runner, each use of an import is a call, and a third process compiles.
  experimental: { viteModuleRunner: false },
  // Keeps stripped and compiled modules by their content. Otherwise, a run of a few tests spends most of its time
  // loading the whole program.
  execArgv: ['--import=./scripts/checks/compile-cache.js'],
};

const pauses = 'KUBEWRIGHT_TEST_PAUSE' in process.env;

/** Tests on lab machines share one lab, so they run one after another in one process. */
const onTheLab = {
  chaiConfig,
  globalSetup: ['test/lab-support/predictions/global-setup.ts', 'test/lab-support/deploy-shared-cluster.ts'],
  setupFiles: [
    'test/lab-support/predictions/fail-on-mismatch.ts',
    ...(pauses ? ['test/lab-support/pause-on-failure.ts'] : []),
  ],
  retry: pauses ? 3 : 0,
  fileParallelism: false,
  maxWorkers: 1,
  isolate: false,
  testTimeout: LAB_TIMEOUT_MS,
  hookTimeout: LAB_TIMEOUT_MS,
  teardownTimeout: MINUTE_MS,
  sequence: { concurrent: false },
};

/** `make test` sets this path to get the results as JSON. */
const report = process.env['KUBEWRIGHT_TEST_REPORT'];

export default defineConfig({
  test: {
    reporters: [
      ...(report === undefined ? ['default'] : ['verbose', 'json']),
      new HookTimes(),
      ...('KUBEWRIGHT_TEST_TIMES' in process.env ? [new TestTimes()] : []),
    ],
    ...(report !== undefined && { outputFile: { json: report } }),
    sequence: { sequencer: ByName },
    projects: [
      {
        test: {
          name: 'unit',
          // Property tests run hundreds of cases. On a busy machine, they need more than the default of 5 s.
          testTimeout: MINUTE_MS / 2,
          ...oneModuleGraph,
          include: [
            'src/**/*.test.ts',
            'scripts/**/*.test.ts',
            'test/docs/**/*.test.ts',
            'test/first-release/**/*.test.ts',
            'test/released/**/*.test.ts',
            'test/tooling/**/*.test.ts',
            'test/types/**/*.test.ts',
            'test/lab-support/**/*.test.ts',
          ],
          ...('KUBEWRIGHT_TEST_FAST' in process.env && { exclude: [...slowTests()] }),
        },
      },
      {
        test: {
          name: 'protocol',
          include: ['test/protocol/**/*.test.ts'],
          ...oneModuleGraph,
          // The first command in a new checkout compiles the program, while other tests load the host.
          testTimeout: 2 * MINUTE_MS,
        },
      },
      {
        test: {
          name: 'browser',
          include: ['test/browser/**/*.test.ts'],
          ...oneModuleGraph,
          maxWorkers: 1,
          testTimeout: 2 * MINUTE_MS,
        },
      },
      {
        test: {
          name: 'artifacts',
          include: ['test/artifacts/**/*.test.ts'],
          ...oneModuleGraph,
          setupFiles: [...setupFiles, 'test/artifacts/timer-slack.ts'],
          // These tests often wait for a program.
          maxWorkers: 3,
          testTimeout: 5 * MINUTE_MS,
          hookTimeout: LAB_TIMEOUT_MS,
        },
      },
      {
        test: {
          name: 'soak-no-lab',
          chaiConfig,
          include: [...NO_LAB_TESTS],
          testTimeout: LAB_TIMEOUT_MS,
          hookTimeout: LAB_TIMEOUT_MS,
        },
      },
      { test: { name: 'e2e', include: ['test/e2e/**/*.test.ts'], ...onTheLab } },
      {
        test: {
          name: 'soak',
          include: ['test/soak/**/*.test.ts'],
          exclude: [...NO_LAB_TESTS],
          ...onTheLab,
          testTimeout: 60 * MINUTE_MS,
          hookTimeout: 60 * MINUTE_MS,
        },
      },
    ],
  },
});
