// Upstream's NetworkPolicy cases, on a new cluster with default settings. See docs/design/conformance.md.
import { expect, it } from 'vitest';
import { runUpstreamCases, SUITE_MS } from '../../lab-support/upstream-cases.ts';

/** The support matrix states the count. */
const PASSES = 45;

it('passes every case that needs no SCTP', { timeout: SUITE_MS }, async () => {
  const { passed = [], ...others } = await runUpstreamCases(
    ['--suite=policies'],
    '[Feature:NetworkPolicy]',
    console.log,
  );
  expect({ passed: passed.length, ...others }).toEqual({
    passed: PASSES,
    skipped: Array(3).fill(expect.stringContaining('[Feature:SCTPConnectivity]')),
  });
});
