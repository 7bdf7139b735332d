import { settingOf } from '../../../facts/machine/components.ts';
import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { DEFAULT_QUOTA_BYTES } from '../../../model/etcd-database.ts';
import { SPACE_WORDS, judgeSpace } from '../../../rules/evidence/etcd-space.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { componentOn, seenMachines } from './evidence/machine.ts';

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
