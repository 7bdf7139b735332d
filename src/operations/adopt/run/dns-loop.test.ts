import { expect, it } from 'vitest';
import { dnsLoop } from '../../../adoptable/plan/checks/dns-loop.ts';
import { parsePreflight } from '../../../facts/preflight/parse-preflight.ts';
import { foreignObjects } from '../../../model/foreign.ts';
import { checkOn, foreign } from '../testing/adopting.ts';

const { found } = await checkOn(foreign('kubespray'));
const SERVICE = '10.96.0.3';

it.each([
  ['forward . /etc/resolv.conf {', SERVICE, ['w-1: one of them is the service of CoreDNS']],
  ['forward . /etc/resolv.conf {', '10.96.0.30', []],
  ['forward . 10.0.0.254 # not /etc/resolv.conf', SERVICE, []],
  ['forward corp.example /etc/resolv.conf', SERVICE, []],
])('judges "%s" with the nameserver %s on a worker', (forward, server, expected) => {
  const preflight = parsePreflight(`nameserver|${server}\nnameserver|10.0.0.254\n`)!;
  const nodes = found.nodes.map((node) =>
    node.name === 'w-1' ? { ...node, host: { ...node.host, preflight } } : node,
  );
  const configMaps = foreignObjects({ 'kube-system/coredns': { Corefile: `.:53 {\n    ${forward}\n}\n` } });
  const findings = dnsLoop({ ...found, nodes, facts: { ...found.facts, configMaps } });
  expect(findings.map(({ evidence }) => evidence.at(-1))).toEqual(expected);
});
