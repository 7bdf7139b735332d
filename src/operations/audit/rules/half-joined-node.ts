import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { usedKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';

export const halfJoinedNode = defineAuditRule({
  code: 'half-joined-node',
  severity: 'error',
  title: 'a machine joined or left the cluster only halfway',
  why:
    'the machine and the cluster disagree about whether it is a node or a control plane. ' +
    'The next join of the machine fails because of the leftovers',
  fix:
    'remove the leftovers in the cluster: the member with etcdctl, then the Node object. ' +
    'Run kubeadm reset on the machine with --skip-phases=remove-etcd-member, and join it again',
  judge: (view) => (view.cluster === undefined ? [] : seenMachines(view).flatMap((machine) => judge(view, machine))),
});

function judge(view: AuditView, machine: Machine): readonly Complaint[] {
  const on = { node: machine.name };
  const apiServer = componentOn(machine, 'kube-apiserver');
  const kubelet = componentOn(machine, 'kubelet');
  if (machine.node === undefined)
    return complainOf(
      kubelet === undefined && apiServer === undefined
        ? []
        : [
            `${[kubelet?.name, apiServer?.name].filter((name) => name !== undefined).join(' and ')} ` +
              'of this cluster on a machine without a Node object',
          ],
      on,
    );
  const evidence = [
    ...(apiServer !== undefined && !machine.node.isControlPlane
      ? ['a kube-apiserver runs on the machine, but the Node object has no label node-role.kubernetes.io/control-plane']
      : []),
    ...(apiServer === undefined && machine.node.isControlPlane
      ? ['the Node object has the label of a control plane, but no kube-apiserver runs on the machine']
      : []),
    ...bootstrapLeft(view, machine),
  ];
  return complainOf(evidence, on);
}

/** kubeadm removes its bootstrap kubeconfig at the end of a join. */
function bootstrapLeft(view: AuditView, machine: Machine): readonly string[] {
  const path = settingOf(componentOn(machine, 'kubelet'), 'bootstrap-kubeconfig')?.value;
  const all = usedKubeconfigs(view).filter((each) => each.machine.name === machine.name);
  const hasOwn = all.some(
    ({ path: other, use, view: { server } }) => use === 'kubelet' && other !== path && server !== '',
  );
  return all.some((each) => each.path === path) && !hasOwn
    ? [`${path ?? ''} exists, but the kubelet has no kubeconfig of its own`]
    : [];
}
