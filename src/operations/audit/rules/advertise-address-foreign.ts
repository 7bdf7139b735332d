import { manifestSettings, settingOf, type Setting } from '../../../facts/machine/components.ts';
import type { Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { apiAddress, componentOn, seenMachines, type Machine } from './evidence/machine.ts';
import { sharedAdvertiseAddress } from './shared-advertise-address.ts';

const FLAG = 'advertise-address';

function isForeign(machine: Machine, setting: Setting | undefined): setting is Setting {
  return (
    setting !== undefined &&
    machine.facts !== undefined &&
    !machine.facts.addresses.some(({ address }) => address === setting.value)
  );
}

/** Whether the API server of a machine advertises an address that none of its interfaces has. */
export function advertisesForeign(machine: Machine): boolean {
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
  why:
    'the service kubernetes sends pods to that address, where another API server or none answers. ' +
    'Pods never reach this API server',
  fix:
    "set --advertise-address in the reported manifest to the machine's own address, " +
    'and wait until it is an endpoint of the service kubernetes',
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
  return (
    `${machine.name}: replace ${value} by ${own.state === 'disputed' ? 'its own address' : own.address} in --${FLAG} ` +
    `(${where}), before the kubelet applies the manifest`
  );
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
