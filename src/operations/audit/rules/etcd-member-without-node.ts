import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { hostOfServer } from '../../../facts/machine/addresses.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';
import { valueOf } from '../../../facts/machine/components.ts';

/** Whether most members run on nodes of the cluster, as with stacked etcd and Kubespray. */
function runsOnNodes({ members = [], machines }: AuditView): boolean {
  const onNodes = members.filter(({ peerURLs }) =>
    machines.some(
      ({ node, addresses }) => node !== undefined && peerURLs.some((url) => addresses.includes(hostOfServer(url))),
    ),
  );
  return onNodes.length > members.length / 2;
}

/** Members that belong to no node, by the address or the name in their process. */
function strangers(view: AuditView): readonly EtcdMemberFact[] {
  const addresses = view.machines.flatMap(({ node, addresses: own }) =>
    node === undefined ? [] : [...own, ...node.internalIPs],
  );
  const started = seenMachines(view).map((machine) => valueOf(componentOn(machine, 'etcd'), 'name'));
  return (view.members ?? []).filter(
    ({ name, peerURLs }) => !started.includes(name) && !peerURLs.some((url) => addresses.includes(hostOfServer(url))),
  );
}

const STILL_RUNS =
  'find the machine of this member. If its Node object was deleted by mistake, restart the kubelet there. ' +
  'The member still votes, so take it out of etcd only if the machine must leave';

export const etcdMemberWithoutNode = defineAuditRule({
  code: 'etcd-member-without-node',
  severity: 'error',
  title: 'etcd has a member whose machine is not a node',
  why:
    'a member that does not run still counts for the quorum. ' +
    'Fewer machines may fail than it seems, and the next member that joins waits for it',
  fix: 'if its machine will not come back, remove it with etcdctl member remove, through a healthy member',
  grades: 'a warning if the member is healthy',
  judge: (view) =>
    runsOnNodes(view)
      ? strangers(view).flatMap(({ id, name, peerURLs, isHealthy }) =>
          complainOf(
            [
              `member ${name || 'without a name'} (${id}) at ${peerURLs.join(', ')} runs on no node; ` +
                `it is ${isHealthy ? 'healthy' : 'not healthy'}`,
            ],
            {
              severity: isHealthy ? 'warning' : 'error',
              ...(isHealthy && { fix: STILL_RUNS }),
            },
          ),
        )
      : [],
});
