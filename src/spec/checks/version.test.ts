import { expect, it } from 'vitest';
import { minors } from '../../catalogue/catalogue.ts';
import { nextMinor } from '../../model/kubernetes-version.ts';
import { loadCluster } from '../load-cluster.ts';
import { clusterText, loadOptions } from '../testing/cluster-texts.ts';

const NEWEST = minors.at(-1)!.minor;
const NEXT = nextMinor(`${NEWEST}.0`);

function problemsOf(version: string, spec = ''): string {
  const result = loadCluster(clusterText({ version, spec }), 'cluster.yaml', loadOptions);
  return result.ok ? '' : result.problems.map(({ code, message, fix }) => `${code}: ${message}. ${fix}`).join('\n');
}

it.each([`${NEXT}.2`, `v${NEXT}.0-rc.1`, `${NEWEST}.0-rc.0`])('accepts %s', (version) => {
  expect(problemsOf(version, 'controlPlane: { scheduler: { extraArgs: { feature-gates: Brand=true } } }')).toBe('');
});

it.each([
  [`${nextMinor(`${NEXT}.0`)}.0`, /^version-unknown: .* update kubewright, or write/],
  ['1.30.0', /^version-unknown: .*supported\. write/],
  [`${NEXT}.0-beta.0`, /^version-invalid/],
  [`${NEXT}.1-rc.0`, /^version-invalid/],
])('rejects %s', (version, words) => expect(problemsOf(version)).toMatch(words));

it.each([
  ['controlPlane: { apiServer: { extraArgs: { peer-address: 10.0.0.11 } } }', 'flag-unknown'],
  ['kubelet: { config: { peerAddress: 10.0.0.11 } }', 'field-unknown'],
])('rejects a setting of the next minor version that is not classified: %s', (spec, code) => {
  expect(problemsOf(`${NEXT}.0`, spec)).toMatch(new RegExp(`^${code}: .* does not know ${NEXT} yet`));
});
