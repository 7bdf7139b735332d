import type { AuditFacts } from '../../facts/audit-facts.ts';
import { IDENTITY, complainOfShared, type IdentityPart } from '../../../../rules/evidence/shared-identity.ts';
import type { Complaint } from '../../../../rules/rule.ts';
import type { AuditView } from '../audit-view.ts';
import { seenMachines, type Machine } from './machine.ts';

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
export function sameIdentity(view: AuditView, part: IdentityPart): readonly Complaint[] {
  return sharedByMachines(view, part, ({ facts }) => IDENTITY[part](facts.identity));
}
