import { mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { IGNORE_CASE } from '../testing/file-cases.ts';
import { localChart } from '../testing/local-chart.ts';
import { readInputs, secretsFile, type AddonInputs } from './addon-inputs.ts';
import { NOTHING_LIVE } from '../facts/live-addons.ts';
import { EXAMPLE_ABOUT } from '../testing/addon-examples.ts';
import { OWN } from '../testing/judge-bench.ts';
import { addonStatusOf } from './addon-status.ts';
import { judgeAddons } from './judge-addons.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-inputs-'));
afterAll(() => rmSync(root, { recursive: true }));

const inputsWith = (chart: string, files: Readonly<Record<string, string>> = {}): Promise<AddonInputs> =>
  readInputs(localChart(join(root, chart), { '.helmignore': IGNORE_CASE.rules, ...files }), undefined);

it('only files that Helm packs change the digest', async () => {
  const digests = new Set([(await inputsWith('a')).digest]);
  for (const name of IGNORE_CASE.ignored) digests.add((await inputsWith('a', { [name]: 'x' })).digest);
  expect(digests.size).toBe(1);
  for (const name of IGNORE_CASE.kept) digests.add((await inputsWith('a', { [name]: 'x' })).digest);
  expect(digests.size).toBe(1 + IGNORE_CASE.kept.length);
});

it('knows the digest that earlier versions recorded', async () => {
  const { digest, earlierDigest = digest } = await inputsWith('b', { 'top.txt': 'x' });
  expect(earlierDigest).toBe('a704c60f7fa00ff9');
});

it('only files that Helm packs count for the limit', async () => {
  const { digest } = await inputsWith('c', { 'top.txt': '', large: '' });
  truncateSync(join(root, 'c', 'top.txt'), 600e6);
  expect(await inputsWith('c')).toMatchObject({ digest });
  truncateSync(join(root, 'c', 'large'), 600e6);
  await expect(inputsWith('c')).rejects.toThrow('more than 64 MiB');
});

it('a record with the earlier digest gets the new one, without an upgrade', async () => {
  const inputs = await inputsWith('b', { 'top.txt': 'x' });
  const record = { about: EXAMPLE_ABOUT, digest: inputs.earlierDigest!, objects: [], pending: [] };
  const release = { ...OWN, status: 'deployed', secretsDigest: secretsFile(inputs).digest };
  const live = { ...NOTHING_LIVE, releases: new Map([[`${inputs.entry.namespace}/c`, release]]) };
  const status = addonStatusOf(inputs, record, live);
  expect(status.state).not.toBe('upgrade');
  const prepared = { ...status, rendering: undefined, about: EXAMPLE_ABOUT, pin: undefined };
  const verdicts = judgeAddons([prepared], { records: { c: record }, live, dryRuns: new Map(), isRunning: true });
  expect(verdicts).toMatchObject([{ work: { operation: 'note', digest: inputs.digest } }]);
});
