import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { featuresOfVersion } from '../model/features.ts';
import { foreignObjects } from '../model/foreign.ts';
import { OWN_CONFIG_MAP } from './adoption/adoption-state.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { unknownInRecord, writerOf } from './record-writer.ts';
import { recordedFeatures, triedFeatures } from './recorded-features.ts';
import { wordsOfRollback } from './rolled-back.ts';

/**
 * kubewright 0.6.0 wrote these entries in the simulation, with a rollback and a trial. Only the author was replaced.
 * If a test fails, fix the reader and keep the file.
 */
const text = readFileSync(new URL('testing/recorded/own-config-map.json', import.meta.url), 'utf8');
const entries = JSON.parse(text) as Record<string, string>;

const clusterWith = (changed: Record<string, string> = {}) =>
  ({ configMaps: foreignObjects({ [OWN_CONFIG_MAP]: { ...entries, ...changed } }) }) as ClusterFacts;

it('reads the trial, the rollback and the writer that kubewright 0.6.0 recorded', () => {
  const cluster = clusterWith();
  expect(triedFeatures(cluster)).toEqual(new Set(['reserved-resources']));
  expect(recordedFeatures(cluster)).toEqual(new Set([...featuresOfVersion(2), 'reserved-resources']));
  expect(wordsOfRollback(cluster, '1.37.2')).toBe('user@workstation rolled back on 1970-01-01 at 00:00 UTC');
  expect(wordsOfRollback(cluster, '1.37.3')).toBeUndefined();
  expect([writerOf(cluster), unknownInRecord(cluster)]).toEqual(['0.6.0', []]);
});

it('no entry makes the encryption of Secrets a trial that the file could end', () =>
  expect(triedFeatures(clusterWith({ 'tried-defaults': 'encrypted-secrets' })).size).toBe(0));

it('prints nothing from entries that have another form', () => {
  const garbled = Object.keys(entries).filter((key) => /^(author-|written-by)/.test(key));
  const cluster = clusterWith(Object.fromEntries(garbled.map((key) => [key, `\u001B[2J${entries[key]}`])));
  expect([writerOf(cluster), wordsOfRollback(cluster, '1.37.2')]).toEqual([undefined, 'somebody rolled back']);
});
