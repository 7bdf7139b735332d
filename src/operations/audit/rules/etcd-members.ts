import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { hostOfServer } from '../../../facts/machine/addresses.ts';
import { settingOf, valueOf } from '../../../facts/machine/components.ts';
import { manifestsPath } from '../../../facts/machine/kubelet-files.ts';
import { DEFAULT_QUOTA_BYTES } from '../../../model/etcd.ts';
import { majority, tolerance } from '../../../model/quorum.ts';
import { ALARM_WORDS, judgeAlarms, judgeSpace, SPACE_WORDS } from '../../../rules/evidence/etcd-space.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { applyFirst } from './evidence/apply-first.ts';
import { lastErrorLines } from './evidence/last-error.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { isEtcdStacked, labelOfWorkerFix, looksLikeWorker, memberOn } from './evidence/membership.ts';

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
  'find the machine of this member. If its Node object was deleted by mistake, restart the kubelet there. The member still votes, so take it out of etcd only if the machine must leave';

export const etcdMemberWithoutNode = defineAuditRule({
  code: 'etcd-member-without-node',
  severity: 'error',
  title: 'etcd has a member whose machine is not a node',
  why: 'a member that does not run still counts for the quorum. Fewer machines may fail than it seems, and the next member that joins waits for it',
  fix: 'if its machine will not come back, remove it with etcdctl member remove, through a healthy member',
  grades: 'a warning if the member is healthy',
  judge: (view) =>
    runsOnNodes(view)
      ? strangers(view).flatMap(({ id, name, peerURLs, isHealthy }) =>
          complainOf(
            [
              `member ${name || 'without a name'} (${id}) at ${peerURLs.join(', ')} runs on no node; it is ${isHealthy ? 'healthy' : 'not healthy'}`,
            ],
            {
              severity: isHealthy ? 'warning' : 'error',
              ...(isHealthy && { fix: STILL_RUNS }),
            },
          ),
        )
      : [],
});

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

/** With stacked etcd, every control plane has a member. With external etcd, none needs one. */
export const controlPlaneWithoutMember = defineAuditRule({
  code: 'control-plane-without-member',
  severity: 'error',
  title: 'a control plane has no member in etcd',
  why: 'its API server depends on the etcd members of other control planes, and etcd tolerates fewer failures than the number of control planes suggests',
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
              `etcd has no member named ${name} and none at ${addresses.join(', ')}; its members are ${members.map((member) => member.name || member.id).join(', ')}`,
            ],
            {
              node: machine.name,
              ...(looksLikeWorker(view, machine) && { fix: labelOfWorkerFix(machine) }),
            },
          );
    });
  },
});

export const etcdLearner = defineAuditRule({
  code: 'etcd-learner',
  severity: 'warning',
  title: 'an etcd member is a learner',
  why: 'a learner does not vote, and etcd allows only one. No control plane can join until it is promoted or removed. A learner that stays is left from an interrupted join',
  fix: 'wait if a join is still running. If its machine is healthy, promote it with etcdctl member promote. Otherwise remove it with etcdctl member remove, and join the machine again',
  judge: ({ members = [] }) =>
    members.flatMap(({ name, id, peerURLs, isLearner }) =>
      complainOf(
        isLearner ? [`member ${name || 'without a name'} (${id}) at ${peerURLs.join(', ')} is a learner`] : [],
      ),
    ),
});

export const auditedEtcdAlarm = defineAuditRule({ ...ALARM_WORDS, judge: ({ members = [] }) => judgeAlarms(members) });

export const auditedEtcdSpace = defineAuditRule({
  ...SPACE_WORDS,
  judge: (view) => judgeSpace(view.members ?? [], (member) => quotaOf(view, member)),
});

/** etcd reports its quota since 3.6. For older ones, the flag of its process counts. */
function quotaOf(view: AuditView, { name, database }: EtcdMemberFact): number | undefined {
  if (database?.quotaBytes !== undefined) return database.quotaBytes;
  const component = seenMachines(view)
    .map((machine) => componentOn(machine, 'etcd'))
    .find((etcd) => settingOf(etcd, 'name')?.value === name);
  if (component === undefined) return undefined;
  const set = Number(settingOf(component, 'quota-backend-bytes')?.value ?? 0);
  return set > 0 ? set : DEFAULT_QUOTA_BYTES;
}

export const etcdEvenMembers = defineAuditRule({
  code: 'etcd-even-members',
  severity: 'warning',
  title: 'etcd has an even number of members',
  why: 'an even member adds no failure tolerance, but can fail itself. Of two members, the loss of one stops the cluster',
  fix: 'add a control plane, or remove one, so that etcd has an odd number of members',
  judge: ({ members = [] }) => {
    const voting = members.filter(({ isLearner }) => !isLearner);
    const names = voting.map(({ name }) => name).sort();
    return complainOf(
      voting.length > 0 && voting.length === members.length && voting.length % 2 === 0
        ? [
            `${voting.length} members (${names.join(', ')}): ${majority(voting.length)} must be there, ${tolerance(voting.length) || 'none'} may fail`,
          ]
        : [],
    );
  },
});

const NUMBERED = /^(.*?)(\d+)$/;

/** A new order of the list renames members. */
export const etcdMembersByPosition = defineAuditRule({
  code: 'etcd-members-by-position',
  severity: 'notice',
  title: 'etcd members are named by their position in a list',
  why: 'the deployment tool numbers members by the order of its inventory. If that order changes, a new member may get the name of an existing one',
  fix: 'nothing to do while the order of the inventory stays. Before you add or remove a machine, set the name of each member there',
  judge: ({ members, machines }) => {
    const named = (members ?? []).flatMap(({ name, peerURLs }) => {
      const machine = machines.find(({ addresses }) => peerURLs.some((url) => addresses.includes(hostOfServer(url))));
      return machine === undefined || machine.name === name || !NUMBERED.test(name)
        ? []
        : [{ member: name, machine: machine.name, stem: NUMBERED.exec(name)?.[1] }];
    });
    const isNumbered =
      named.length > 1 && named.length === members?.length && new Set(named.map(({ stem }) => stem)).size === 1;
    return complainOf(
      isNumbered
        ? [
            `members ${named
              .map(({ member, machine }) => `${member} on ${machine}`)
              .sort()
              .join(', ')}`,
          ]
        : [],
    );
  },
});
