import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { threeControlPlanes } from '../../lab-support/damage/case-cluster.ts';
import { inSeededPairs, listDamages, type Damage } from '../../lab-support/damage/list-damages.ts';
import { tryPair, type TriedPair } from '../../lab-support/damage/try-pair.ts';

const SEED = process.env['KUBEWRIGHT_TEST_SEED'] ?? '1';
const ONLY = process.env['KUBEWRIGHT_TEST_ONLY'];
const COUNT = 10;

const cluster = threeControlPlanes();
const pathOf = (name: string): string => join(cluster.directory, `${name}-${SEED}.json`);
const kept = <T>(name: string): T | undefined =>
  existsSync(pathOf(name)) ? (JSON.parse(readFileSync(pathOf(name), 'utf8')) as T) : undefined;
const keep = (name: string, value: unknown): void => writeFileSync(pathOf(name), JSON.stringify(value, undefined, 2));

it(`next: leads out of ${COUNT} pairs of damages of the seed ${SEED}`, { timeout: 3 * 3_600_000 }, async () => {
  // Repairs add files, so a run that continues must not draw again.
  const damages = kept<readonly Damage[]>('damages') ?? (await listDamages(cluster.machines));
  keep('damages', damages);
  const tried = kept<Record<string, TriedPair>>('pairs') ?? {};
  const counted = (): readonly TriedPair[] => Object.values(tried).filter(({ harmless }) => harmless.length === 0);
  const isDue = (at: number): boolean =>
    ONLY === undefined ? !(at in tried) && counted().length < COUNT : ONLY === String(at);
  await cluster.end();
  cluster.spend();
  for (const [at, pair] of inSeededPairs(damages, SEED).entries()) {
    if (!isDue(at)) continue;
    await cluster.begin(`pair ${at}: ${pair.map(({ name }) => name).join(' + ')}`);
    cluster.spend();
    const last = await tryPair(pair, cluster);
    tried[at] = last;
    keep('pairs', tried);
    cluster.log(`== pair ${at}: ${JSON.stringify(last)}`);
    if (last.result === 'repaired') await cluster.end();
  }
  expect.soft(Object.values(tried).filter(({ result }) => result === 'failed')).toEqual([]);
  const missed = counted().filter(({ unnamed }) => unnamed.length > 0);
  expect.soft(missed.length, JSON.stringify(missed)).toBeLessThanOrEqual(1);
  expect(counted().length).toBeGreaterThanOrEqual(COUNT);
});
