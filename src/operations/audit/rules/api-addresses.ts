import { manifestSettings, settingOf, valueOf, type Setting } from '../../../facts/machine/components.ts';
import type { DisputedValue, NodeValue } from '../../../rules/repair.ts';
import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { apiAddress, componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { complainOfLeak, leakedArgs } from './evidence/shared-args-of-one-node.ts';
import { extraArgsIn, type SharedArg } from './evidence/shared-documents.ts';
import { FOREIGN_ENDPOINT } from '../../../rules/evidence/shared-texts.ts';

const FLAG = 'advertise-address';

/** The shared value, if there is one. Rules about single nodes do not report the consequences of it. */
function sharedAdvertiseAddress(view: AuditView): SharedArg | undefined {
  return extraArgsIn(view, 'apiServer').find(({ flag }) => flag === FLAG);
}

/** The defect that this project started with (kubeadm 3175, Kubespray 11423). */
export const sharedAdvertiseAddressRule = defineAuditRule({
  code: 'shared-advertise-address',
  severity: 'error',
  title: "kubeadm-config gives one machine's advertise-address to every API server",
  why: "kubeadm gives extraArgs to each control plane that joins or is upgraded, and they override the node's own address. The service kubernetes then leads to only one machine. If that machine fails, CoreDNS, metrics-server and all other pods lose the API",
  fix: "first remove advertise-address from apiServer.extraArgs in the ConfigMap kube-system/kubeadm-config. Then write each control plane's own address into its kube-apiserver manifest, one after another. Each time, wait for /readyz and for the endpoint of the service kubernetes",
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

function isForeign(machine: Machine, setting: Setting | undefined): setting is Setting {
  return (
    setting !== undefined &&
    machine.facts !== undefined &&
    !machine.facts.addresses.some(({ address }) => address === setting.value)
  );
}

/** Whether the API server of a machine advertises an address that none of its interfaces has. */
function advertisesForeign(machine: Machine): boolean {
  return isForeign(machine, settingOf(componentOn(machine, 'kube-apiserver'), FLAG));
}

/**
 * Returns a foreign address that is only in the manifest.
 * The API server will advertise it when the kubelet applies the manifest.
 */
export function foreignInManifest(machine: Machine): Setting | undefined {
  const component = componentOn(machine, 'kube-apiserver');
  const setting = manifestSettings(component?.manifest).findLast(({ name }) => name === FLAG);
  return isForeign(machine, setting) && setting.value !== settingOf(component, FLAG)?.value ? setting : undefined;
}

/** Such an address remains after a shared `advertise-address` was removed, or someone wrote it by hand. */
export const advertiseAddressForeign = defineAuditRule({
  code: 'advertise-address-foreign',
  severity: 'error',
  title: 'an API server advertises an address that its machine does not have',
  why: 'the service kubernetes sends pods to that address, where another API server or none answers. Pods never reach this API server',
  fix: "set --advertise-address in the reported manifest to the machine's own address, and wait until it is an endpoint of the service kubernetes",
  isRepaired: true,
  judge: (view) => {
    const shared = sharedAdvertiseAddress(view)?.value;
    return seenMachines(view).flatMap((machine) => {
      const coming = foreignInManifest(machine);
      if (coming !== undefined)
        return [{ node: machine.name, evidence: [evidenceOf(view, machine, coming)], fix: fixOf(machine, coming) }];
      const setting = settingOf(componentOn(machine, 'kube-apiserver'), FLAG);
      if (!isForeign(machine, setting) || setting.value === shared) return [];
      return [
        {
          node: machine.name,
          evidence: [evidenceOf(view, machine, setting)],
          ...remedyOf(machine, setting),
        },
      ];
    });
  },
});

function evidenceOf(view: AuditView, machine: Machine, { where, value }: Setting): string {
  return (
    `${where}: --${FLAG}=${value}, ${ownerWords(view, value)}; ` +
    `the interfaces of ${machine.name} have ${machine.addresses.join(', ')}`
  );
}

/**
 * There is no automatic repair. The running API server needs no restart,
 * and someone is probably still editing the manifest.
 */
function fixOf(machine: Machine, { where, value }: Setting): string {
  const own = apiAddress(machine);
  return `${machine.name}: replace ${value} by ${own.state === 'disputed' ? 'its own address' : own.address} in --${FLAG} (${where}), before the kubelet applies the manifest`;
}

function remedyOf(machine: Machine, { where, value }: Setting): Pick<Complaint, 'repair' | 'fix'> {
  const own = apiAddress(machine);
  if (own.state === 'disputed')
    return {
      fix: `${machine.name}: ${own.why}; find out which address is its own, and set --${FLAG} to it (${where})`,
    };
  const nodes = [{ node: machine.name, where, from: value, to: own.address }];
  return { repair: { kind: 'own-flag', component: 'kube-apiserver', flag: FLAG, shared: [], nodes } };
}

function ownerWords({ machines }: AuditView, address: string): string {
  const owner = machines.find(({ addresses }) => addresses.includes(address));
  return owner === undefined ? 'which belongs to no machine of this cluster' : `the address of ${owner.name}`;
}

/** Finds endpoints that belong to no control plane. Another rule reports API servers that advertise a wrong address. */
export const kubernetesEndpointsForeign = defineAuditRule({
  code: 'kubernetes-endpoints-foreign',
  severity: 'error',
  ...FOREIGN_ENDPOINT,
  judge: (view) => {
    if (
      view.cluster === undefined ||
      sharedAdvertiseAddress(view) !== undefined ||
      view.controlPlanes.some((machine) => advertisesForeign(machine))
    )
      return [];
    const own = view.controlPlanes.flatMap(({ addresses, node }) => [...addresses, ...(node?.internalIPs ?? [])]);
    return complainOf(
      view.cluster.apiEndpoints
        .filter((address) => !own.includes(address))
        .map((address) => `endpoints of default/kubernetes contain ${address}, which belongs to no control plane`),
    );
  },
});

export const kubernetesEndpointsMissing = defineAuditRule({
  code: 'kubernetes-endpoints-missing',
  severity: 'error',
  title: 'a running API server is missing from the service kubernetes',
  why: 'pods do not reach it. If the others fail, pods lose the API although this one runs',
  fix: 'check in its log (crictl logs of kube-apiserver) whether it hangs, and whether it reaches etcd. Check also its --advertise-address and --endpoint-reconciler-type',
  judge: (view) => {
    const { cluster } = view;
    if (cluster === undefined || sharedAdvertiseAddress(view) !== undefined) return [];
    return view.controlPlanes.flatMap((machine) => {
      const component = componentOn(machine, 'kube-apiserver');
      if (component?.process === undefined || advertisesForeign(machine)) return [];
      const advertised = valueOf(component, 'advertise-address');
      const expected = advertised === undefined ? machine.addresses : [advertised];
      return expected.some((address) => cluster.apiEndpoints.includes(address))
        ? []
        : complainOf(
            [
              `endpoints of default/kubernetes are ${cluster.apiEndpoints.join(', ') || 'none'}, without ${expected.join(', ')}`,
            ],
            { node: machine.name },
          );
    });
  },
});

/** Other control planes cannot listen on that address. */
export const sharedBindAddress = defineAuditRule({
  code: 'shared-bind-address',
  severity: 'warning',
  title: "kubeadm-config gives one machine's bind-address to every control plane",
  why: 'other machines cannot bind that address. On the next control plane that joins or is upgraded, the component with this flag does not start',
  fix: 'remove the flag from extraArgs in the ConfigMap kube-system/kubeadm-config. If one node needs it, set it only there, with a kubeadm patch',
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) => leakedArgs(view, ({ flag }) => flag === 'bind-address').map((leak) => complainOfLeak(view, leak)),
});
