import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { hostOfServer } from '../../../facts/machine/addresses.ts';

export const etcdMemberUnhealthy = defineAuditRule({
  code: 'etcd-member-unhealthy',
  severity: 'error',
  title: 'an etcd member is not healthy',
  why: 'it counts for the quorum but does not help to keep it. The next failure may stop all writes',
  fix:
    'read the log of the member on its machine: crictl logs of its pod, or journalctl -u etcd. ' +
    'If the machine will not come back, remove the member',
  judge: ({ members = [], machines }) =>
    members.flatMap(({ name, id, peerURLs, isHealthy, isLearner }) => {
      const machine = machines.find(({ addresses, node }) =>
        peerURLs.some(
          (url) => addresses.includes(hostOfServer(url)) || node?.internalIPs.includes(hostOfServer(url)) === true,
        ),
      );
      // Another rule reports members without a node. A learner does not answer health checks.
      return isHealthy || isLearner || machine === undefined
        ? []
        : complainOf(
            [`member ${name || 'without a name'} (${id}) at ${peerURLs.join(', ')} does not answer as healthy`],
            { node: machine.name },
          );
    }),
});
