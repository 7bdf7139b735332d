import { settingOf } from '../../../facts/machine/components.ts';
import type { AuditView } from './audit-view.ts';
import { apiAddress, componentOn, type Machine } from './evidence/machine.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { DisputedValue, NodeValue } from '../../../rules/repair.ts';
import { extraArgsIn, type SharedArg } from './evidence/shared-documents.ts';

const FLAG = 'advertise-address';

/** The shared value, if there is one. Rules about single nodes do not report the consequences of it. */
export function sharedAdvertiseAddress(view: AuditView): SharedArg | undefined {
  return extraArgsIn(view, 'apiServer').find(({ flag }) => flag === FLAG);
}

/** The defect that this project started with (kubeadm 3175, Kubespray 11423). */
export const sharedAdvertiseAddressRule = defineAuditRule({
  code: 'shared-advertise-address',
  severity: 'error',
  title: "kubeadm-config gives one machine's advertise-address to every API server",
  why:
    'kubeadm gives extraArgs to each control plane that joins or is upgraded, ' +
    "and they override the node's own address. The service kubernetes then leads to only one machine. " +
    'If that machine fails, CoreDNS, metrics-server and all other pods lose the API',
  fix:
    'first remove advertise-address from apiServer.extraArgs in the ConfigMap kube-system/kubeadm-config. ' +
    "Then write each control plane's own address into its kube-apiserver manifest, one after another. " +
    'Each time, wait for /readyz and for the endpoint of the service kubernetes',
  isRepaired: true,
  judge: (view) => {
    const shared = sharedAdvertiseAddress(view);
    if (shared === undefined) return [];
    const nodes = view.controlPlanes.flatMap(
      (machine) => settingOf(componentOn(machine, 'kube-apiserver'), FLAG) ?? [],
    );
    const owners = view.machines.filter(({ addresses }) => addresses.includes(shared.value)).map(({ name }) => name);
    return [
      {
        evidence: [
          `${shared.where} is ${shared.value}, ` +
            (owners.length === 0
              ? 'which belongs to no machine of this cluster'
              : `the address of ${owners.join(' and ')}`),
          ...view.controlPlanes.flatMap((machine) => {
            const setting = settingOf(componentOn(machine, 'kube-apiserver'), FLAG);
            return setting === undefined
              ? []
              : [`${machine.name}: ${setting.where}: --${FLAG}=${setting.value}, ${ownWords(machine)}`];
          }),
          ...(view.cluster === undefined || nodes.length === 0
            ? []
            : [`endpoints of default/kubernetes: ${view.cluster.apiEndpoints.join(', ') || 'none'}`]),
        ],
        repair: {
          kind: 'own-flag',
          component: 'kube-apiserver',
          flag: FLAG,
          shared: [shared.place],
          ...toRepair(view),
        },
      },
    ];
  },
});

function ownWords(machine: Machine): string {
  const own = apiAddress(machine);
  return own.state === 'told' ? `the machine's own address is ${own.address}` : own.why;
}

/** Control planes that advertise another machine's address, with the right one. */
function toRepair(view: AuditView): {
  readonly nodes: readonly NodeValue[];
  readonly disputed: readonly DisputedValue[];
} {
  const wrong = view.controlPlanes.flatMap((machine) => {
    const setting = settingOf(componentOn(machine, 'kube-apiserver'), FLAG);
    if (setting === undefined || machine.addresses.includes(setting.value)) return [];
    return [{ value: { node: machine.name, where: setting.where, from: setting.value }, own: apiAddress(machine) }];
  });
  return {
    nodes: wrong.flatMap(({ value, own }) => (own.state === 'told' ? [{ ...value, to: own.address }] : [])),
    disputed: wrong.flatMap(({ value, own }) => (own.state === 'disputed' ? [{ ...value, why: own.why }] : [])),
  };
}
