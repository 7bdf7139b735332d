import { expect, it } from 'vitest';
import { preflightView, type PreflightInput } from '../preflight/preflight-input.ts';
import { inContainer, pluginCases, withApiAt, withPoliciesFor, withWorker } from '../testing/plugin-cases.ts';
import { readyInput } from '../testing/preflight-bare.ts';
import * as rules from './plugin-choice.ts';

function findingsOf(input: PreflightInput, members: readonly string[] = []) {
  const view = preflightView(input);
  const fresh = view.fresh.filter(({ node }) => !members.includes(node.name));
  return Object.values(rules).flatMap((rule) => rule.check({ ...view, fresh }).findings);
}

it.each(pluginCases)('reports %s', (_what, input, code, severity, node, evidence) => {
  expect(findingsOf(input).map((each) => [each.code, each.severity, each.node, each.evidence.join()])).toEqual([
    [code, severity, node, expect.stringContaining(evidence)],
  ]);
});

const PUBLIC = withWorker({ address: '192.88.99.1' });
const ONE_CONTROL_PLANE = readyInput.nodes.filter(({ name }) => name === 'cp-2');

const accepted: readonly (readonly [what: string, input: PreflightInput, members?: readonly string[]])[] = [
  ['private addresses', withWorker({ ipv6Address: 'fd00::21' })],
  ['an address for examples', withWorker({ address: '192.0.2.21' })],
  ['a public address of a member', PUBLIC, ['w-1']],
  ['a public address without an overlay', { ...PUBLIC, parts: { ...PUBLIC.parts, ports: [] } }],
  ['eBPF on a machine with its own kernel', inContainer('none', { usesEbpf: true })],
  ['Calico with iptables on a lab', inContainer('systemd-nspawn', {})],
  ['the API at a load balancer', withApiAt('10.0.0.100')],
  ['the API at one control plane of a running cluster', withApiAt('10.0.0.12'), ['cp-1']],
  ['the API at the only control plane', { ...withApiAt('10.0.0.12'), nodes: ONE_CONTROL_PLANE }],
  ['the controller next to an adopted flannel', withPoliciesFor('flannel')],
];

it.each(accepted.map(([what, input, members = []]) => ({ what, input, members })))(
  'accepts $what',
  ({ input, members }) => expect(findingsOf(input, members)).toEqual([]),
);
