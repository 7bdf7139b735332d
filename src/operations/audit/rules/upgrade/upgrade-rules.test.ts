import { expect, it } from 'vitest';
import { auditView } from '../audit-view.ts';
import { upgradeFindings } from './upgrade-rules.ts';
import type { UpgradeView } from './upgrade-view.ts';
import { ourCluster, NOW } from '../../testing/audit-healthy.ts';
import { known, unknown } from '../../../../plan/fact.ts';
import { KUBE_PROXY } from '../../../../facts/shared-names.ts';
import { sharedDocumentOf } from '../evidence/shared-documents.ts';

const clear: UpgradeView = {
  audit: auditView(ourCluster(3, 1), NOW),
  from: '1.35.4',
  to: '1.36.0',
  drains: known([]),
  apiUse: {},
  agents: known([]),
  rejectedGates: known([]),
  adoption: known('kept'),
};
const withPlugin = (image: string): Partial<UpgradeView> => ({
  agents: known([{ workload: 'a/DaemonSet/b', role: 'plugin', image, hostPaths: [], ports: [] }]),
});

it.each<readonly [Partial<UpgradeView>, readonly string[]]>([
  [withPlugin('quay.io/calico/node:v3.32.1'), []],
  [withPlugin('quay.io/calico/node:v3.29.4'), ['warning plugin-version']],
  [withPlugin('example.org/own:1'), ['notice plugin-version']],
  [{ audit: { ...clear.audit, shared: [sharedDocumentOf(KUBE_PROXY, 'mode: ipvs')] } }, ['notice ipvs-deprecated']],
  [{ adoption: known([]) }, ['notice adoption']],
  [{ adoption: known([{ code: 'a', severity: 'error', title: 'b', evidence: [], fix: '' }]) }, ['warning adoption']],
  // The CAs have their own finding, because they need a rotation.
  [
    { audit: auditView(ourCluster(1, 0), new Date('2200-01-01')) },
    ['error certificate-expiry', 'error certificate-expiry'],
  ],
  [{ rejectedGates: known(['kubelet has the feature gate A=true']) }, ['error feature-gates-removed']],
  [{ rejectedGates: unknown('no programs') }, ['no programs']],
  [{ drains: unknown('late') }, ['late']],
  [{ apiUse: { 'cp-1': unknown('late') } }, ['late']],
])('judges case %#', (change, expected) => {
  const result = upgradeFindings({ ...clear, ...change });
  const found = result.findings.map(({ severity, code }) => `${severity} ${code}`);
  expect([...found, ...result.unknown.map(({ why }) => why)]).toEqual(expected);
});
