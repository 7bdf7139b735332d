import { file, managed, node, type FlagRules } from './flag-rule.ts';
import { controllerFlags } from './flag-table-common.ts';
import { isWildcard } from './wildcards.ts';

/** kube-scheduler of the Kubernetes releases in the catalogue. */
export const kubeSchedulerFlags: FlagRules = {
  ...controllerFlags,
  'bind-address': {
    ...node(
      'an address of this machine. The default is loopback',
      'write it under each node: spec.nodes[].scheduler.extraArgs',
    ),
    fitsAll: isWildcard,
  },
  config: file('a file that every control plane must have. The scheduler would ignore most flags'),
  'write-config-to': managed('the process would only write a file and exit'),
};
