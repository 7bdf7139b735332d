import { isPublicAddress } from '../../model/public-address.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const publicAddressOpen = defineMachineRule({
  code: 'public-address-open',
  severity: 'notice',
  title: 'the machine has a public address and no firewall',
  why:
    'the kubelet, the API server and node ports listen on all addresses. ' +
    'So does vxlan, which needs no login: everyone who reaches its port can send packets to pods',
  fix:
    "limit that address to SSH and your own services in your provider's firewall, which kubewright cannot see. " +
    'Or enable ufw or firewalld, and set spec.machines.firewall: open',
  judgeMachine: ({ host: { addresses }, preflight: { firewalls } }) => {
    // Docker drops forwarded packets, which protects no port of the machine.
    if (firewalls.some((what) => !/^chain forward /i.test(what))) return [];
    return addresses
      .filter(({ address }) => isPublicAddress(address))
      .map((each) => `${each.interface} has ${each.address}`);
  },
});
