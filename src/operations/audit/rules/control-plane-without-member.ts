import { valueOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn } from './evidence/machine.ts';
import { isEtcdStacked, labelOfWorkerFix, looksLikeWorker, memberOn } from './evidence/membership.ts';

/** With stacked etcd, every control plane has a member. With external etcd, none needs one. */
export const controlPlaneWithoutMember = defineAuditRule({
  code: 'control-plane-without-member',
  severity: 'error',
  title: 'a control plane has no member in etcd',
  why:
    'its API server depends on the etcd members of other control planes, ' +
    'and etcd tolerates fewer failures than the number of control planes suggests',
  fix: 'drain the node, remove it from the cluster, wipe /var/lib/etcd there, and join it again as a control plane',
  judge: (view) => {
    const { members } = view;
    if (!isEtcdStacked(view) || members === undefined) return [];
    return view.controlPlanes.flatMap((machine) => {
      const name = valueOf(componentOn(machine, 'etcd'), 'name') ?? machine.name;
      const addresses = [...machine.addresses, ...(machine.node?.internalIPs ?? [])];
      return machine.node === undefined || memberOn(view, machine) !== undefined
        ? []
        : complainOf(
            [
              `etcd has no member named ${name} and none at ${addresses.join(', ')}; ` +
                `its members are ${members.map((member) => member.name || member.id).join(', ')}`,
            ],
            {
              node: machine.name,
              ...(looksLikeWorker(view, machine) && { fix: labelOfWorkerFix(machine) }),
            },
          );
    });
  },
});
