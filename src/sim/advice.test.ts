import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { sha256 } from '../util/sha256.ts';
import { FAULTS } from './testing/faults.ts';
import { meetFaults } from './testing/meet-faults.ts';
import { isWhole } from './testing/sweep-points.ts';

vi.setConfig({ testTimeout: 300_000 });
// `verify` looks into the cache for the names of images.
beforeAll(() => void vi.stubEnv('KUBEWRIGHT_CACHE', '/none/cache'));
afterAll(() => void vi.unstubAllEnvs());

const NAMES = Object.keys(FAULTS);
const SEED = process.env['KUBEWRIGHT_TEST_SEED'] ?? '1';
const SAMPLE = 2;
/** `3/8` is the third of eight parts of all pairs. */
const [PART, PARTS] = process.env['KUBEWRIGHT_TEST_PAIRS']?.split('/').map(Number) ?? [];

/** Pairs whose advice depends on the order of their cures, each with its commands. */
const ORDERED: readonly (readonly [string, string, readonly string[]])[] = [
  ['reinstalled control plane', 'reinstalled control plane', ['recover --allow recover=demo', 'apply']],
  ['control plane that is off', 'reinstalled worker', ['apply --allow reinstalled=w-2']],
  ['expired peer certificate', 'control plane that is off', ['certs renew']],
  ['edited etcd', 'control plane that is off', ['apply', 'apply --allow repair=demo']],
  ['lost containerd settings', 'reinstalled control plane', ['apply', 'apply --allow reinstalled=cp-3']],
  ['lost containerd unit', 'reinstalled control plane', ['apply --allow reinstalled=cp-3']],
  ['lost control plane', 'lost etcd data', ['recover --dead cp-2 --allow recover=demo', 'apply']],
  ['lost control plane', 'expired peer certificate', ['certs renew', 'node remove --dead cp-2']],
  ['hung containerd', 'full etcd', ['apply', 'etcd defrag']],
  ['corrupt member', 'lost containerd unit', ['apply --allow rebuild=cp-2']],
  ['corrupt member', 'full etcd', ['apply --allow rebuild=cp-2', 'etcd defrag']],
  ['reinstalled control plane without a Node', 'corrupt member', ['apply --allow rebuild=cp-3']],
  ['damaged database', 'moved etcd', ['apply', 'apply --allow repair=demo', 'apply --allow rebuild=cp-2']],
];

/** Each is like another fault, with another component. */
const VARIANTS = [
  'moved kube-apiserver',
  'moved kube-controller-manager',
  'moved folder of containerd',
  'lost shim',
  'hung containerd of a control plane',
  'deleted kube-proxy',
  'stopped worker with the only pod of a webhook',
];
const metOtherwise = new Set([...VARIANTS, ...ORDERED.flatMap(([first, second]) => [first, second])]);

it.each(isWhole ? NAMES : NAMES.filter((name) => !metOtherwise.has(name)))('next: leads out of: %s', async (name) => {
  const { commands, cures, problems, output } = await meetFaults(name);
  expect({ commands, problems }, output).toEqual({ commands: cures, problems: [] });
});

it.each(ORDERED)('next: has the first cure of: %s, %s', async (first, second, expected) => {
  const { commands, problems, output } = await meetFaults(first, second);
  expect({ commands, problems }, output).toEqual({ commands: expected, problems: [] });
});

/** A fault of a machine also meets itself on another one. */
const PAIRS = NAMES.flatMap((first, at) =>
  NAMES.slice(FAULTS[first]!.of === 'cluster' ? at + 1 : at).map((second) => [first, second] as const),
);
const lot = (pair: readonly string[]): string => sha256(`${SEED} ${pair.join()}`);
const sample = PAIRS.toSorted((a, b) => lot(a).localeCompare(lot(b))).slice(0, SAMPLE);

const chosen = PART && PARTS ? PAIRS.filter((_pair, at) => at % PARTS === PART - 1) : sample;

it.each(chosen)('next: leads out of both: %s, %s', async (first, second) => {
  const { problems, output } = await meetFaults(first, second);
  expect(problems, output).toEqual([]);
});
