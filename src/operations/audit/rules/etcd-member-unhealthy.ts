import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { applyFirst } from './evidence/apply-first.ts';
import { lastErrorLines } from './evidence/last-error.ts';
import { componentOn, type Machine } from './evidence/machine.ts';
import { isEtcdStacked } from './evidence/membership.ts';
import { manifestsPath } from '../../../facts/machine/kubelet-files.ts';
import { hostOfServer } from '../../../facts/machine/addresses.ts';

const READ_LOG = 'read the log of the member on its machine: crictl logs of its pod, or journalctl -u etcd';

export const etcdMemberUnhealthy = defineAuditRule({
  code: 'etcd-member-unhealthy',
  severity: 'error',
  title: 'an etcd member is not healthy',
  why: 'it counts for the quorum but does not help to keep it. The next failure may stop all writes',
  fix: `${READ_LOG}. If the machine will not come back, remove the member`,
  judge: (view) =>
    (view.members ?? []).flatMap(({ name, id, peerURLs, isHealthy, isLearner }) => {
      const machine = view.machines.find(({ addresses, node }) =>
        peerURLs.some(
          (url) => addresses.includes(hostOfServer(url)) || node?.internalIPs.includes(hostOfServer(url)) === true,
        ),
      );
      // Another rule reports members without a node. A learner does not answer health checks.
      return isHealthy || isLearner || machine === undefined
        ? []
        : complainOf(
            [
              `member ${name || 'without a name'} (${id}) at ${peerURLs.join(', ')} does not answer as healthy`,
              ...lastErrorLines(view, machine.name, 'etcd'),
            ],
            { node: machine.name, ...fixOn(view, machine) },
          );
    }),
});

/** A machine that answers can get its member back. */
function fixOn(view: AuditView, machine: Machine): { readonly fix?: string } {
  if (machine.facts === undefined) return {};
  if (!isEtcdStacked(view) || componentOn(machine, 'etcd') !== undefined) return { fix: READ_LOG };
  const byHand = `put etcd.yaml back into ${manifestsPath(machine.facts)}, and keep the data of the member`;
  return { fix: applyFirst(view, 'writes a missing manifest again', byHand) };
}
