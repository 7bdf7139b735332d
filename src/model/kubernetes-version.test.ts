import { expect, it } from 'vitest';
import { compareVersions, isBefore, isCandidate, isRelease, minorsBetween } from './kubernetes-version.ts';

it('puts release candidates between the minor version before and their release', () => {
  const sorted = ['1.37.10', '1.38.0-rc.0', 'v1.38.0-rc.2', '1.38.0-rc.10', '1.38.0', '1.38.1'];
  expect(sorted.toReversed().toSorted(compareVersions)).toEqual(sorted);
  expect(sorted.filter((version) => isBefore(version, '1.38'))).toEqual(['1.37.10']);
  expect(sorted.filter(isCandidate)).toEqual(sorted.slice(1, 4));
  expect(minorsBetween('1.37.10', '1.38.0-rc.0')).toBe(1);
});

it.each(['1.38.0-beta.0', '1.38.0-rc', '1.38.0-rc.0.12+abc', '1.38'])('takes %s for no release', (text) => {
  expect(isRelease(text)).toBe(false);
});
