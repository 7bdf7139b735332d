import { expect, it } from 'vitest';
import { clusterCases } from '../testing/cluster-cases.ts';
import { afterDamage } from './causes.ts';
import { verifyFindings, verifyPlaces, verifyRules } from './verify-rules.ts';
import { withCertificate } from '../testing/broken-inputs.ts';
import { healthyInput } from '../testing/healthy-snapshot.ts';
import { withoutSymptoms } from './without-symptoms.ts';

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
    const left = withoutSymptoms(results, verifyPlaces);
    expect(left.flatMap(({ findings }) => findings.map((finding) => finding.code))).toEqual([code]);
    expect(left.flatMap(({ unknown }) => unknown)).toEqual([]);
  },
);

it('puts a certificate before an API server that does not answer only if it has expired', () => {
  const isFirst = (days: number): boolean => {
    const notAfter = new Date(healthyInput.now.getTime() + days * 86_400_000).toISOString();
    const found = verifyFindings(withCertificate('cp-1', '/etc/kubernetes/pki/apiserver.crt', { notAfter })).findings;
    const reworded = found.map((finding) => ({ ...finding, title: 'other words' }));
    const { rank, findings } = afterDamage({ findings: reworded, unknown: [] }, [], []);
    expect(findings[0]).not.toHaveProperty('isRootCause');
    return rank(findings[0]!) < rank({ code: 'api-not-ready' });
  };
  expect([isFirst(-1), isFirst(10)]).toEqual([true, false]);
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

it.each([
  ['pod-network', ['pod-network']],
  ['node-cordoned', ['node-cordoned', 'api-unserved']],
])('after %s, an API that does not answer is only listed if that is not its cause', (cause, codes) => {
  const results = [cause, 'api-unserved'].map((code) => ({
    code,
    findings: [{ code, severity: 'error' }],
    unknown: [],
  }));
  const left = withoutSymptoms(results as never, verifyPlaces);
  expect(left.flatMap(({ findings }) => findings.map(({ code }) => code))).toEqual(codes);
});

it("puts etcd's alarm after the repair of a machine, and before each cure that writes an object", () => {
  const damage = (code: string, by: string) => ({ code, evidence: [], fix: { command: 'it' }, cure: { by } });
  const alarm = { code: 'etcd-alarm', severity: 'error' };
  const orderOf = (found: readonly object[], damages: readonly object[]): readonly string[] => {
    const { findings, rank } = afterDamage({ findings: found, unknown: [] } as never, damages as never, []);
    return findings.toSorted((a, b) => rank(a) - rank(b)).map(({ code }) => code);
  };
  const damages = [damage('file-damaged', 'files'), damage('object-damaged', 'objects')];
  expect(orderOf([alarm], damages)).toEqual(['file-damaged', 'etcd-alarm', 'object-damaged']);
  const expired = { code: 'certificate-expiry', severity: 'error', isRootCause: true };
  expect(orderOf([expired, alarm], [])).toEqual(['etcd-alarm', 'certificate-expiry']);
});

it('a missing Node explains what needs a pod there, but not an API server that is down', () => {
  const results = ['node-set', 'node-metrics', 'api-not-ready'].map((code) => ({
    code,
    findings: [{ code, severity: 'error', node: code === 'node-metrics' ? 'w-1' : 'cp-2' }],
    unknown: [],
  }));
  const left = withoutSymptoms(results as never, verifyPlaces, { absent: ['cp-2', 'w-1'] });
  expect(left.flatMap(({ findings }) => findings.map(({ code }) => code))).toEqual(['node-set', 'api-not-ready']);
});
