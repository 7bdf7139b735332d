import { expect, it } from 'vitest';
import { nodeAddressesIn } from './node-address.ts';

const PUBLIC = '2: eth0    inet 203.0.113.7/32 scope global eth0\n4: docker0    inet 172.17.0.1/16 scope global\n';
const PRIVATE = '3: ens10    inet 10.0.0.2/32 brd 10.0.0.2 scope global dynamic ens10\n';
const VPN = '5: tailscale0    inet 100.64.0.9/32 scope global tailscale0\n';

it.each([
  [PUBLIC, undefined, ['203.0.113.7']],
  [PUBLIC + PRIVATE, undefined, ['10.0.0.2']],
  [PRIVATE + VPN, undefined, ['10.0.0.2', '100.64.0.9']],
  [PRIVATE + VPN, '10.0.0.0/24', ['10.0.0.2']],
  ['2: eth0    inet 10.0.0.999/24', undefined, []],
])('finds the addresses of a node: case %#', (answer, network, addresses) => {
  expect(nodeAddressesIn(answer, network)).toEqual(addresses);
});
