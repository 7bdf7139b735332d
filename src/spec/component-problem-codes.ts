import { error, notice, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for flags and fields of components. */
export const componentProblemCodes = {
  'flag-name-invalid': error(
    'a flag is not in the usual spelling of Kubernetes',
    'the component accepts other spellings, but the checks of kubewright would miss them',
    'only the name, in lower case, with "-" between words',
  ),
  'flag-unknown': error(
    'the component does not have this flag',
    'the component would not start',
    'use a flag from the --help of the component',
  ),
  'flag-value-type': error(
    'the value of a flag has the wrong type',
    'the component would not start',
    'write a value of the type in its --help',
  ),
  'flag-value-invalid': error(
    'the value of a flag contains line breaks or control characters',
    'it becomes a single argument of a process',
    'one line of printable characters',
  ),
  'flag-node-scoped': error(
    'a flag of one node is in cluster scope',
    'kubeadm stores it once for the whole cluster, and every control plane would get this value instead of its own',
    'write it under that node',
  ),
  'flag-cluster-scoped': error(
    'a flag of the whole cluster is under one node',
    'all control planes must behave in the same way',
    'write it under spec.controlPlane',
  ),
  'flag-managed': error('a flag that kubewright sets itself', 'the cluster depends on its value', 'remove it'),
  'flag-names-file': error(
    'the value of a flag is a file',
    'control planes get only the files of spec.controlPlane.files, and the component would not start without the file',
    'remove it',
  ),
  'flag-value-lacks': error(
    'a list lacks a required entry',
    'your list replaces the one that kubeadm sets',
    'add it to the list',
  ),
  'flag-needs-other': error(
    'a flag works only together with another one',
    'the component would not start on any control plane',
    'write both flags, or neither',
  ),
  'resources-invalid': {
    ...error(
      'a request or limit of a component is not valid',
      'the component would not start',
      'cpu like 2 or 500m, and memory like 512Mi or 8Gi',
    ),
    says: 'is not an amount of this resource',
  },
  'env-invalid': error(
    'a variable of a component is not valid',
    'the component would not get it, or not start',
    'a name of letters, digits and "_"',
  ),
  'component-on-worker': error(
    'a worker has settings of a component of control planes',
    'workers do not run this component',
    'remove them, or give the node role: control-plane',
  ),
  'hold-on-control-plane': error(
    'a control plane is on hold',
    'control planes must have the same version, settings and keys, so no change can leave one out',
    'remove hold from the node or its pool',
  ),
  'address-of-other-node': error(
    'the address of another node is under a node',
    'the wrong machine would get the value',
    'write the address of this node, or a value without an address of a node',
  ),
  'node-address-in-cluster-scope': error(
    'the address of one node is in cluster scope',
    'every node would get the value',
    'remove it, or write a value without an address of a node',
  ),

  'field-unknown': error(
    'the configuration does not have this field',
    'the component would ignore it, or not start',
    'remove it',
  ),
  'field-type': error(
    'a field of a configuration has the wrong type',
    'the component would not start',
    'write a value of that type',
  ),
  'field-value-rejected': warning(
    'the kubelet rejects the value of a setting',
    'the kubelet would not start',
    'write a value that the reference of KubeletConfiguration allows',
  ),
  'field-surprising': warning(
    'a setting of the kubelet does more than its name says',
    'Kubernetes documents this effect, and many people do not expect it',
    'check that you want the effect',
  ),
  'field-node-scoped': error(
    'a setting of one node is in the configuration of all',
    'kubeadm stores one KubeletConfiguration and one KubeProxyConfiguration for the whole cluster: every node would get this value',
    'remove it',
  ),
  'field-repeated': notice('a field repeats the value that kubewright sets', 'kubewright ignores it', 'remove it'),
  'field-managed': error(
    'a setting that kubewright or kubeadm sets itself',
    'the cluster depends on its value',
    'remove it',
  ),
} as const;
