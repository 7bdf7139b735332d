import { componentOf, valueOf } from '../../../facts/machine/components.ts';
import { complainOfShared, IDENTITY, macsAt, type IdentityPart } from '../../../rules/evidence/shared-identity.ts';
import type { Complaint } from '../../../rules/rule.ts';
import type { AuditFacts } from '../facts/audit-facts.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { isManaged } from './evidence/apply-first.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';
import { SAME_HOST_KEY, SAME_MAC, SAME_PRODUCT_UUID, SAME_MACHINE_ID } from '../../../rules/evidence/shared-texts.ts';

interface Holder {
  readonly name: string;
  readonly values: readonly string[];
  /** Its kubelet registers under the name of its own node, also after a restart. */
  readonly keepsName: boolean;
  /** It has a Node object, and its kubelet takes the name from the host name. */
  readonly needsHostname: boolean;
}

export const sameHostname = defineAuditRule({
  code: 'same-hostname',
  severity: 'error',
  title: 'two machines have the same host name',
  why: 'a kubelet without --hostname-override registers its machine under the host name, so both machines would use one Node object',
  fix: 'give one of them another host name with hostnamectl, then reset it and join it again',
  grades: 'a notice if each kubelet still registers under the name of its own node',
  judge: (view) => {
    const groups = new Map<string, Holder[]>();
    for (const holder of holdersOf(view)) {
      const hostname = holder.values.join();
      groups.set(hostname, [...(groups.get(hostname) ?? []), holder]);
    }
    return [...groups.values()].flatMap((group) =>
      complainOfShared('host name', group).map((complaint) => ({ ...complaint, ...adviceFor(group) })),
    );
  },
});

function holdersOf(view: AuditView): readonly Holder[] {
  return seenMachines(view).map(({ name, node, facts }) => {
    const values = IDENTITY['host name'](facts.identity);
    const kubelet = componentOf(facts, 'kubelet');
    // A kubelet that does not run shows no flags. kubewright always gives it the name of its node.
    const override = valueOf(kubelet, 'hostname-override') || (kubelet === undefined && isManaged(view) ? name : '');
    const keepsName = (override || values.join()) === name;
    return { name, values, keepsName, needsHostname: node !== undefined && override === '' };
  });
}

function adviceFor(group: readonly Holder[]): Pick<Complaint, 'severity' | 'fix'> {
  const misnamed = group.filter(({ keepsName }) => !keepsName);
  if (misnamed.length === 0)
    return {
      severity: 'notice',
      fix: 'nothing is needed for the cluster. To tell the machines apart, rename them with hostnamectl',
    };
  if (!misnamed.every(({ needsHostname }) => needsHostname)) return {};
  return { fix: misnamed.map(({ name }) => `on ${name}, run hostnamectl set-hostname ${name}`).join('; ') };
}

/** Such machines are clones whose ID was not renewed. */
export const sameMachineId = defineAuditRule({
  code: 'same-machine-id',
  severity: 'error',
  ...SAME_MACHINE_ID,
  judge: (view) => sameIdentity(view, 'machine-id'),
});

/** The UUID comes from the hypervisor or the board. A container shows that of its host, which counts as unknown. */
export const sameProductUuid = defineAuditRule({
  code: 'same-product-uuid',
  severity: 'error',
  ...SAME_PRODUCT_UUID,
  judge: (view) => sameIdentity(view, 'product_uuid'),
});

export const sameMac = defineAuditRule({
  code: 'same-mac',
  severity: 'error',
  ...SAME_MAC,
  judge: (view) =>
    sharedByMachines(view, 'MAC', ({ facts, node, addresses }) => macsAt(node?.internalIPs ?? addresses, facts)),
});

/** Such machines are clones whose keys were not renewed. */
export const sameSshHostKey = defineAuditRule({
  code: 'same-ssh-host-key',
  severity: 'error',
  ...SAME_HOST_KEY,
  why: 'nobody can distinguish the two machines, so commands may run on the wrong one',
  judge: (view) => sameIdentity(view, 'SSH host key'),
});

type Seen = Machine & { readonly facts: AuditFacts };

/** Returns one complaint for each value that two machines share although it must be unique. */
export function sharedByMachines(
  view: AuditView,
  words: string,
  of: (machine: Seen) => readonly string[],
): readonly Complaint[] {
  return complainOfShared(
    words,
    seenMachines(view).map((machine) => ({ name: machine.name, values: of(machine) })),
  );
}

/** The same for a part of the machines' identities. */
function sameIdentity(view: AuditView, part: IdentityPart): readonly Complaint[] {
  return sharedByMachines(view, part, ({ facts }) => IDENTITY[part](facts.identity));
}
