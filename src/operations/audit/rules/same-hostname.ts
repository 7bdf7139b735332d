import { componentOf, valueOf } from '../../../facts/machine/components.ts';
import { IDENTITY, complainOfShared } from '../../../rules/evidence/shared-identity.ts';
import type { Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { isManaged } from './evidence/apply-first.ts';
import { seenMachines } from './evidence/machine.ts';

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
  why:
    'a kubelet without --hostname-override registers its machine under the host name, ' +
    'so both machines would use one Node object',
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
