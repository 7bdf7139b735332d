import { valueOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { advertisesForeign } from './advertise-address-foreign.ts';
import { componentOn } from './evidence/machine.ts';
import { sharedAdvertiseAddress } from './shared-advertise-address.ts';

export const kubernetesEndpointsMissing = defineAuditRule({
  code: 'kubernetes-endpoints-missing',
  severity: 'error',
  title: 'a running API server is missing from the service kubernetes',
  why: 'pods do not reach it. If the others fail, pods lose the API although this one runs',
  fix:
    'check in its log (crictl logs of kube-apiserver) whether it hangs, and whether it reaches etcd. ' +
    'Check also its --advertise-address and --endpoint-reconciler-type',
  judge: (view) => {
    const { cluster } = view;
    if (cluster === undefined || sharedAdvertiseAddress(view) !== undefined) return [];
    return view.controlPlanes.flatMap((machine) => {
      const component = componentOn(machine, 'kube-apiserver');
      if (component?.process === undefined || advertisesForeign(machine)) return [];
      const advertised = valueOf(component, 'advertise-address');
      const expected = advertised === undefined ? machine.addresses : [advertised];
      return expected.some((address) => cluster.apiEndpoints.includes(address))
        ? []
        : complainOf(
            [
              `endpoints of default/kubernetes are ${cluster.apiEndpoints.join(', ') || 'none'}, ` +
                `without ${expected.join(', ')}`,
            ],
            { node: machine.name },
          );
    });
  },
});
