import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defaultVersion } from '../../src/catalogue/catalogue.ts';
import { NEEDS, soakNames, soakTiers } from './soak-files.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8');
const checksFor = (wanted: string): readonly string[] =>
  soakTiers(soakNames(wanted)).flatMap(({ checks }) => checks.map(({ name }) => name));
const BUILD = `artifacts ensure ${defaultVersion}`;

it.each([
  ['simulation', ['simulation/sweep', 'simulation/pairs', 'artifacts ensure 1.36.3', 'simulation/pods']],
  ['lives/keys', [BUILD, 'lives/keys']],
  ['upgrade/next-minor', [BUILD, 'artifacts ensure 1.37.3', 'upgrade/next-minor']],
  ['network/ipvs', [BUILD, 'install QEMU', 'network/ipvs']],
  ['back', []],
])('prepares and runs only what %s needs', (wanted, checks) => {
  expect(checksFor(wanted)).toEqual(checks);
});

it('has each long test in the folder of a topic, without a number', () => {
  expect(soakNames().filter((name) => !/^[a-z-]+\/[a-z][a-z\d-]*$/.test(name))).toEqual([]);
});

it('has needs and records only of tests that exist', () => {
  const recorded = JSON.parse(read('bench/results/soak.json')) as object;
  const names = soakNames();
  expect(Object.keys({ ...NEEDS, ...recorded }).filter((name) => !names.includes(name))).toEqual([]);
});
