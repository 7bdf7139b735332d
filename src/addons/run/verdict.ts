import type { AddonChangeJson, ObjectChangeJson } from '../../contract/addon-change.ts';
import { objectWords } from '../../model/api-object.ts';
import type { SlotId } from '../../plan/plan.ts';
import type { AddonWork } from '../../planners/planning/addon-work.ts';
import type { AddonConsent } from '../../app/consents/addon-consents.ts';
import type { Leavers } from './deletions.ts';

/** What a plan does about one add-on. */
export interface Verdict {
  readonly work: AddonWork;
  readonly change: AddonChangeJson;
  readonly consents: readonly AddonConsent[];
  /** Reasons for which nothing may run. */
  readonly problems: readonly string[];
  readonly given: readonly (readonly [SlotId, Uint8Array])[];
}

export function leavingChanges({ doomed, kept }: Leavers): readonly ObjectChangeJson[] {
  return [
    ...doomed.map(({ object }) => ({ object: objectWords(object), change: 'delete' as const })),
    ...kept.map((ref) => ({ object: objectWords(ref), change: 'keep' as const })),
  ];
}

/** For work that touches no object. */
export function plainVerdict(work: AddonWork, why: string): Verdict {
  return {
    work,
    change: { name: work.name, operation: work.operation, why, objects: [], regenerated: [], hooks: [], notes: [] },
    consents: [],
    problems: [],
    given: [],
  };
}
