import { error, form, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for address ranges. */
export const networkProblemCodes = {
  'policy-without-flannel': error(
    'network policies are enabled for a cluster without flannel',
    'kubewright enforces them only with flannel. Another CNI plugin must do it itself',
    'remove it, or write plugin: flannel',
  ),

  'range-invalid': form('is not an IPv4 CIDR', 'other programs get it unchanged', 'address/prefix, like 10.20.0.0/16'),
  'ipv6-range-invalid': form(
    'is not an IPv6 CIDR',
    'kubewright passes it to Kubernetes',
    'address/prefix, like fd00:10:244::/56',
  ),
  'ipv6-address-invalid': form(
    'is not an IPv6 address',
    'other nodes connect to exactly this address',
    'hexadecimal groups without a zone or a prefix, like 2001:db8::11',
  ),
  'ipv6-address-missing': error(
    'a node of a dual-stack cluster has no IPv6 address',
    'its pods could not reach those of other nodes over IPv6',
    'write ipv6Address under the node',
  ),
  'ipv6-address-unused': error(
    'a node has an IPv6 address, but the cluster is not dual-stack',
    'it would have no effect',
    'remove it, or write ipv6: {} under spec.network',
  ),
  'range-host-bits': error(
    'a CIDR has host bits set',
    'Kubernetes components interpret such a CIDR in different ways',
    'write the network address',
  ),
  'network-host-bits': form(
    'has host bits set',
    'firewalls interpret such a CIDR in different ways',
    'the network address, like 10.0.0.0/24',
  ),
  'node-networks-missing': warning(
    'the firewalls would list many single nodes',
    'every join and removal then changes every node',
    'list their CIDRs in spec.machines.nodeNetworks',
  ),
  'range-reserved': error(
    'a CIDR overlaps reserved addresses',
    'packets to them never reach a pod or a service',
    'a private CIDR, like 10.244.0.0/16',
  ),
  'range-size': error(
    'a CIDR is too small or too large',
    'kubeadm accepts only certain sizes',
    'a CIDR of an allowed size',
  ),
  'ranges-overlap': error(
    'the pod CIDR and the service CIDR overlap',
    'an address could mean both a pod and a service',
    'two CIDRs that do not overlap',
  ),
  'range-over-node': error(
    'the pod or service CIDR contains the address of a node',
    'packets to that node would go to a pod or a service',
    'a CIDR that contains no node address',
  ),
  'pod-range-too-small': error(
    'the pod CIDR is too small for the number of nodes',
    'each node gets a subnet of it, and a node without one never becomes Ready',
    'a larger CIDR',
  ),
  'max-pods-over-range': warning(
    'maxPods is more than the addresses that a node has for pods',
    'further pods would never get an address',
    'at most 253 with a /24 for each node',
  ),

  'node-prefix-invalid': form(
    'is not a prefix length from 16 to 28',
    'each node gets a pod subnet of this size',
    'a whole number from 16 to 28',
  ),
} as const;
