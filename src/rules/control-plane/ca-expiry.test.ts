import { expect, it } from 'vitest';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { withCertificate } from '../testing/broken-inputs.ts';
import { healthyInput } from '../testing/healthy-snapshot.ts';
import { verifyFindings } from '../verify/verify-rules.ts';

const DAY_MS = 86_400_000;

function findingsAt(daysLeft: number, lifeDays?: number) {
  const notAfter = new Date(healthyInput.now.getTime() + daysLeft * DAY_MS).toISOString();
  const life = lifeDays !== undefined && { caLifeMs: lifeDays * DAY_MS };
  return verifyFindings(withCertificate('cp-1', CLUSTER_CA, { notAfter, ...life })).findings;
}

it.each([
  [91, undefined, false],
  [89, undefined, true],
  [20, undefined, true],
  [26, 100, false],
  [24, 100, true],
])('a CA with %d days left of %s is due: %s', (daysLeft, lifeDays, isDue) =>
  expect(findingsAt(daysLeft, lifeDays)).toMatchObject(
    isDue ? [{ code: 'ca-expiry', severity: 'error', command: 'kubewright rotate ca --prepare' }] : [],
  ),
);

it('advises no command that would fail after the CA has expired', () => {
  const [finding] = findingsAt(-1);
  expect(finding).toMatchObject({
    title: 'a CA has expired',
    severity: 'error',
    fix: expect.stringContaining('by hand'),
  });
  expect(finding).not.toHaveProperty('command');
});
