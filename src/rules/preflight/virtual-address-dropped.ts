import { defineMachineRule } from './preflight-rule.ts';

/** Their networks route each address to a fixed machine, and ignore ARP. */
const CLOUDS = /^(Amazon EC2|Google|DigitalOcean|Alibaba Cloud)$/;

export const virtualAddressDropped = defineMachineRule({
  code: 'virtual-address-dropped',
  severity: 'warning',
  title: "the machine's cloud does not deliver packets for a virtual address",
  why: 'its holder announces it with ARP, which this cloud ignores. The run would fail after it has made the cluster',
  fix: 'replace spec.endpoint.virtualAddress by spec.endpoint.external, with a load balancer of the cloud',
  judgeMachine: ({ node, preflight: { vendor = '' } }, { wide }) =>
    wide.virtualAddress !== undefined && node.role === 'control-plane' && CLOUDS.test(vendor)
      ? [`its firmware names ${vendor}`]
      : [],
});
