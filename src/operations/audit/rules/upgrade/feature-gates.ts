import { KUBEADM, KUBELET, KUBE_PROXY } from '../../../../facts/shared-names.ts';
import { gatesOfField, gatesOfFlags, type SetGate } from '../../../../model/feature-gates.ts';
import { complainOf, judgeSeen } from '../../../../rules/rule.ts';
import type { AuditView } from '../audit-view.ts';
import { componentOn } from '../evidence/machine.ts';
import { extraArgsIn, valuesOf } from '../evidence/shared-documents.ts';
import { defineUpgradeRule } from './upgrade-view.ts';

const FIELD = 'featureGates.';
const OF_KUBEADM = [
  ['apiServer', 'kube-apiserver'],
  ['controllerManager', 'kube-controller-manager'],
  ['scheduler', 'kube-scheduler'],
  ['etcd.local', 'etcd'],
] as const;

const gatesAmong = (program: SetGate['program'], leaves: readonly (readonly [string, string])[]): readonly SetGate[] =>
  gatesOfField(
    program,
    Object.fromEntries(
      leaves.flatMap(([path, value]) => (path.startsWith(FIELD) ? [[path.slice(FIELD.length), value]] : [])),
    ),
  );

/** The feature gates in the shared settings and on the nodes. kubeadm chooses those in the manifest of etcd itself. */
export function gatesOfCluster(audit: AuditView): readonly SetGate[] {
  const shared = (
    [
      ['kubeadm', KUBEADM],
      ['kubelet', KUBELET],
      ['kube-proxy', KUBE_PROXY],
    ] as const
  ).flatMap(([program, name]) =>
    gatesAmong(
      program,
      valuesOf(audit, name).map(({ path, value }) => [path, value]),
    ),
  );
  const extra = OF_KUBEADM.flatMap(([component, program]) =>
    gatesOfFlags(
      program,
      extraArgsIn(audit, component).map(({ flag, value }) => ({ name: flag, value })),
    ),
  );
  const ofNodes = audit.machines.flatMap((machine) => {
    const config = machine.facts?.kubeletConfig;
    const fields = Object.entries(config?.state === 'known' ? config.value.fields : {});
    return [
      ...gatesAmong(
        'kubelet',
        fields.map(([path, { text }]) => [path, text]),
      ),
      ...(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'] as const).flatMap((program) =>
        gatesOfFlags(program, componentOn(machine, program)?.settings ?? []),
      ),
    ];
  });
  return [...shared, ...extra, ...ofNodes];
}

export const featureGatesRemoved = defineUpgradeRule({
  code: 'feature-gates-removed',
  severity: 'error',
  title: 'the cluster sets feature gates that the new release rejects',
  why: 'a component does not start with a gate that is gone, or that is locked to the other value',
  fix: 'remove the gates from the shared settings and from the nodes before the upgrade',
  judge: ({ rejectedGates }) => judgeSeen(rejectedGates, { what: 'the feature gates' }, complainOf),
});
