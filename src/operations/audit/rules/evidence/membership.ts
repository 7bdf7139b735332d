import type { EtcdMemberFact } from '../../../../facts/cluster-facts.ts';
import { hostOfServer } from '../../../../facts/machine/addresses.ts';
import { valueOf } from '../../../../facts/machine/components.ts';
import { CONTROL_PLANE_PROGRAM_NAMES } from '../../../../facts/machine/programs.ts';
import { KUBEADM } from '../../../../facts/shared-names.ts';
import type { AuditView } from '../audit-view.ts';
import { componentOn, type Machine } from './machine.ts';
import { valuesOf } from './shared-documents.ts';

export const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';

export function isEtcdStacked(view: AuditView): boolean {
  return valuesOf(view, KUBEADM).some(({ path }) => path.startsWith('etcd.local'));
}

/** The etcd member of a machine, by its name or its address. */
export function memberOn({ members = [] }: AuditView, machine: Machine): EtcdMemberFact | undefined {
  const name = valueOf(componentOn(machine, 'etcd'), 'name') ?? machine.name;
  const addresses = [...machine.addresses, ...(machine.node?.internalIPs ?? [])];
  return members.find(
    (member) => member.name === name || member.peerURLs.some((url) => addresses.includes(hostOfServer(url))),
  );
}

/** Whether etcd proves that a machine is not a full control plane. Unknown members and external etcd prove nothing. */
export function lacksVote(view: AuditView, machine: Machine): boolean {
  return isEtcdStacked(view) && view.members !== undefined && memberOn(view, machine)?.isLearner !== false;
}

/** Whether a machine was inspected, and has neither a component of a control plane nor an etcd member. */
export function looksLikeWorker(view: AuditView, machine: Machine): boolean {
  return (
    machine.facts !== undefined &&
    view.members !== undefined &&
    memberOn(view, machine) === undefined &&
    CONTROL_PLANE_PROGRAM_NAMES.every((name) => componentOn(machine, name) === undefined)
  );
}

export function labelOfWorkerFix({ name }: Machine): string {
  return `if ${name} is a worker, remove the label: kubectl label node ${name} ${CONTROL_PLANE_LABEL}-. Otherwise look for its manifests, or add it as a control plane`;
}
