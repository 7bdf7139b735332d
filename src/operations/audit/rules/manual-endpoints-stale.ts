import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

/** Addresses of control planes or etcd members that someone wrote down for metrics. */
export const manualEndpointsStale = defineAuditRule({
  code: 'manual-endpoints-stale',
  severity: 'warning',
  title: 'a service in kube-system has an outdated list of machines',
  why:
    'clients of that service, mostly monitoring, ' +
    'wait for a machine that is gone, or miss machines that joined later',
  fix: 'correct the endpoints of the reported service, or give the service a selector',
  judge: (view) => {
    const { departed } = view;
    return (view.cluster?.manualEndpoints ?? []).flatMap(({ name, addresses }) => {
      const listed = view.controlPlanes.filter((machine) =>
        machine.addresses.some((address) => addresses.includes(address)),
      );
      const gone = addresses.filter((address) => departed.has(address));
      const missing =
        listed.length < 2
          ? []
          : view.controlPlanes.filter((machine) => !listed.includes(machine) && machine.node?.isReady === true);
      return complainOf([
        ...gone.map(
          (address) =>
            `EndpointSlice kube-system/${name} contains ${address}, which belongs to no machine of this cluster`,
        ),
        ...missing.map(
          (machine) =>
            `EndpointSlice kube-system/${name} lists ${listed.map((each) => each.name).join(', ')} ` +
            `and not ${machine.name}`,
        ),
      ]);
    });
  },
});
