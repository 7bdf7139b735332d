import { expect, it } from 'vitest';
import { clusterCases } from '../testing/cluster-cases.ts';
import { withoutSymptoms, afterDamage } from './causes.ts';
import { verifyRules } from './verify-rules.ts';
import { EXPIRED } from '../kubelet/certificates.ts';

it.each(clusterCases.filter(([, , code]) => ['addon-missing', 'pods-rejected', 'service-stopped'].includes(code)))(
  'recognises what follows from a cause by its rule, in whatever words: %s',
  (...[, input, code]) => {
    const results = verifyRules.map((rule) => {
      const { findings, unknown } = rule.check(input);
      return {
        code: rule.code,
        findings: findings.map((finding) => ({ ...finding, evidence: [`${rule.code} in other words`] })),
        unknown: unknown.map((unseen) => ({ ...unseen, what: 'the same in other words' })),
      };
    });
    const left = withoutSymptoms(results);
    expect(left.flatMap(({ findings }) => findings.map((finding) => finding.code))).toEqual([code]);
    expect(left.flatMap(({ unknown }) => unknown)).toEqual([]);
  },
);

it('puts a certificate before an API server that does not answer only if it has expired', () => {
  const { rank } = afterDamage({ findings: [], unknown: [] }, [], []);
  const isFirst = (title: string) =>
    rank({ code: 'certificate-expiry', title }) < rank({ code: 'api-not-ready', title: '' });
  expect([isFirst(EXPIRED), isFirst('a certificate expires within 30 days')]).toEqual([true, false]);
});

it.each([
  ['pod network', ['pod-dns', 'virtual-address']],
  [undefined, ['pod-dns']],
])('a condition hides findings of the control plane only if it can cause them: %s', (lowest, codes) => {
  const cause = { code: 'pod-dns', node: 'w-1', evidence: [], fix: {}, isDown: true, condition: {}, lowest };
  const findings = ['virtual-address', 'node-metrics'].map((code) => ({ code, severity: 'error' }));
  const left = afterDamage({ findings, unknown: [] } as never, [cause as never], []).findings;
  expect(left.map(({ code }) => code)).toEqual(codes);
});

it('puts a node that starts no pods before a CoreDNS that fails for no known reason', () => {
  const crash = { code: 'addon-down', evidence: [], fix: {}, isDown: true, fails: ['dns'], lowest: 'dns' };
  const found = ['pod-dns', 'pod-not-started'].map((code) => ({ code, severity: 'error', node: 'w-1' }));
  const { findings, rank } = afterDamage({ findings: found, unknown: [] } as never, [crash as never], []);
  expect(findings.toSorted((a, b) => rank(a) - rank(b)).map(({ code }) => code)).toEqual([
    'pod-not-started',
    'addon-down',
  ]);
});

it('a broken Corefile explains the pods of CoreDNS and their lookups, but not a node without its network', () => {
  const cause = { code: 'object-damaged', evidence: [], fix: {}, isDown: true, lowest: 'dns' };
  const found = ['addon-down', 'node-not-ready', 'pod-dns'].map((code) => ({ code, severity: 'error', node: 'w-1' }));
  const { findings } = afterDamage({ findings: found, unknown: [] } as never, [cause as never], []);
  expect(findings).toMatchObject([{ consequences: ['addon-down', 'pod-dns'] }, { code: 'node-not-ready' }]);
});
