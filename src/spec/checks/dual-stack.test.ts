import { expect, it } from 'vitest';
import { partsOfRule, rulesFor } from '../../model/firewall-rules.ts';
import { loadCluster } from '../load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../testing/cluster-texts.ts';

const [ONE, TWO] = ['2001:db8::11', '2001:db8::12'];

function codesOf(ranges: string, { addresses = [ONE, TWO, '2001:db8::13'], spec = '' } = {}): readonly string[] {
  const nodes = addresses.map((address, index) => controlPlane(index + 1, `ipv6Address: "${address}"`));
  const result = loadCluster(
    clusterText({ spec: `network: { ipv6: { ${ranges} } }\n${spec}`, nodes }),
    'cluster.yaml',
    loadOptions,
  );
  return result.ok ? [] : result.problems.filter(({ severity }) => severity === 'error').map(({ code }) => code);
}

it.each([
  ['', []],
  ['podCIDR: "FD00:0:0:100:0::/56"', []],
  ['podCIDR: "fd00::1/56"', ['range-host-bits']],
  ['podCIDR: "fd00::/40"', ['range-size']],
  ['podCIDR: "fd00::/63"', ['pod-range-too-small']],
  ['podCIDR: "fe80::/56"', ['range-reserved']],
  ['serviceCIDR: "fd00:1::/64"', ['range-size']],
  ['serviceCIDR: "fd00:10:244::/112"', ['ranges-overlap']],
  ['serviceCIDR: "2001:db8::/112"', ['range-over-node', 'range-over-node', 'range-over-node']],
])('judges the ranges { %s }', (ranges, codes) => expect(codesOf(ranges)).toEqual(codes));

it('knows an address in any spelling', () => {
  expect(codesOf('', { addresses: [ONE, '2001:DB8:0::0011'] })).toEqual(['address-duplicate']);
  expect(codesOf('', { addresses: ['fe80::1'] })).toEqual(['address-unusable']);
  expect(codesOf('', { spec: 'kubelet: { config: { tracing: { endpoint: "[2001:db8:0::12]:4317" } } }' })).toEqual([
    'node-address-in-cluster-scope',
  ]);
  expect(codesOf('', { spec: `controlPlane: { certSANs: ["${TWO}"] }` })).toEqual(['san-of-node']);
});

it('gives the firewalls rules for both families', () => {
  const spec = 'network: { ipv6: {} }\nmachines: { firewall: open, nodeNetworks: ["2001:DB8::/32"] }';
  const nodes = [controlPlane(1, `ipv6Address: "${ONE}"`), controlPlane(2, 'ipv6Address: "fd00:1::12"')];
  const result = loadCluster(clusterText({ spec, nodes }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const { wide } = result.cluster;
  const ports = [{ port: 8472, protocol: 'udp', owner: 'vxlan', on: 'all', from: 'all' }] as const;
  const rules = rulesFor('worker', { ...wide, ports }, wide.machines!.firewall!, []);
  expect(rules.filter((rule) => rule.includes(':') && !rule.startsWith('7444'))).toEqual([
    '8472/udp from 2001:db8::/32',
    '8472/udp from fd00:1::12',
    'forward from fd00:10:244::/56',
    'forward to fd00:10:244::/56',
    'forward to fd00:10:96::/112',
  ]);
  expect(rules.filter((rule) => partsOfRule(rule) === undefined)).toEqual([]);
});
