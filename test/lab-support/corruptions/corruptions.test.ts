import { expect, it } from 'vitest';
import { clusterCases } from '../../../src/operations/audit/testing/audit-cluster-cases.ts';
import { identityCases } from '../../../src/operations/audit/testing/audit-identity-cases.ts';
import { componentCases } from '../../../src/operations/audit/testing/audit-component-cases.ts';
import { machineCases } from '../../../src/operations/audit/testing/audit-machine-cases.ts';
import { sharedCases } from '../../../src/operations/audit/testing/audit-shared-cases.ts';
import { corruptions } from './corruptions.ts';

/** Minimum number of corruptions, on recorded snapshots and on real machines. */
const LEAST = 30;

it('what is spoilt on running clusters is what is spoilt in recorded ones', () => {
  const recorded = new Map(
    [...sharedCases, ...machineCases, ...componentCases, ...identityCases, ...clusterCases].map(([wrong, , code]) => [
      wrong,
      code,
    ]),
  );
  expect(corruptions.map(({ wrong }) => [wrong, recorded.get(wrong)])).toEqual(
    corruptions.map(({ wrong, code }) => [wrong, code]),
  );
  expect(new Set(corruptions.map(({ wrong }) => wrong)).size).toBe(corruptions.length);
  expect(corruptions.length).toBeGreaterThanOrEqual(LEAST);
});
