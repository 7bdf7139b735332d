import { lacksPrivateNetwork } from '../../model/public-address.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const addressElsewhere = defineMachineRule({
  code: 'address-elsewhere',
  severity: 'error',
  title: "no interface of the machine has the node's address",
  why: 'etcd and the API server cannot listen there, and the kubelet rejects an address that the machine does not have',
  fix:
    'write an address of the machine into spec.nodes[].address. ' +
    'If SSH needs the present one, move it to ssh.host of the node',
  judgeMachine: ({ node, host: { addresses } }) => {
    const present = addresses.map(({ address }) => address);
    if (present.includes(node.address)) return [];
    const seen = `${node.address} is not among ${present.join(', ') || 'its addresses'}`;
    const fix = 'attach the machine to its private network, and configure that interface';
    return lacksPrivateNetwork(node.address, present) ? [{ evidence: [seen], fix }] : [seen];
  },
});
