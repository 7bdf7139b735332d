import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ALL_FEATURES, featureNames, featuresOfRecord, featuresOfVersion, recordOf, withAsked } from './features.ts';

it.each([
  [{}, 0, undefined],
  [{ defaults: 2 }, 8, 'quick-dns-readiness'],
  [{ defaults: 3 }, 10, 'rare-container-stats'],
  [{ defaults: 4 }, 12, 'quick-flannel-start'],
])('the released record %j keeps its %i features, and is written as it was', (record, size, last) => {
  const features = featuresOfRecord(record);
  expect([features.size, [...features].at(-1), recordOf(features)]).toEqual([size, last, record]);
});

it('a record names adopted features next to the version that earlier releases read', () =>
  expect(recordOf(withAsked(featuresOfVersion(2), ['quick-api-server-shutdown', 'encrypted-secrets']))).toEqual({
    defaults: 2,
    features: ['encrypted-secrets', 'quick-api-server-shutdown'],
  }));

it('every set of features is read as it was recorded', () =>
  fc.assert(
    fc.property(fc.subarray([...featureNames]), (names) => {
      expect(featuresOfRecord(recordOf(new Set(names)))).toEqual(new Set(names));
    }),
  ));

it('ignores what a later kubewright or a person has written', () => {
  expect(featuresOfRecord({ defaults: 99, features: ['of-tomorrow'] })).toEqual(ALL_FEATURES);
  expect(featuresOfRecord({ defaults: '4', features: 'audit-log' }).size).toBe(0);
});
