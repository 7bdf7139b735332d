import { SUBJECTS, type Place, type Subject, type Symptom } from '../subjects.ts';

interface Coded {
  readonly code: string;
}

/** The order of causes and symptoms. Findings and damages have the place of the rule with their code. */
export interface Places {
  /** The order of a report. Findings that name a cause come before those that say only what fails. */
  readonly rankOf: (finding: Coded) => number;
  /** The place in a report after all failures of lower subjects. */
  readonly rankBefore: (subject: Subject) => number;
  readonly explains: (cause: Coded, finding: Coded) => boolean;
  /** What fails, if the finding names no cause. The machine needs nothing else, so its findings are never symptoms. */
  readonly symptomsOf: (finding: Coded & Pick<Symptom, 'node'>) => readonly Symptom[];
}

export function placesOf(rules: readonly (Coded & { readonly place?: Place })[]): Places {
  const placed = SUBJECTS.flatMap((subject) =>
    rules.flatMap(({ code, place }) => (place?.subject === subject ? [{ code, ...place }] : [])),
  );
  const indexOf = ({ code }: Coded): number => {
    const index = placed.findIndex((each) => each.code === code);
    return index === -1 ? placed.length : index;
  };
  const roleOf = (finding: Coded): Place['role'] | undefined => placed[indexOf(finding)]?.role;
  const acts = (finding: Coded, role: 'cause' | 'symptom'): boolean => [role, 'link'].includes(roleOf(finding) ?? '');
  return {
    rankOf: (finding) => indexOf(finding) + (['cause', 'early'].includes(roleOf(finding) ?? '') ? 0 : placed.length),
    rankBefore: (subject) => placed.length + placed.findIndex((each) => each.subject === subject) - 0.5,
    explains: (cause, finding) => acts(cause, 'cause') && acts(finding, 'symptom') && indexOf(cause) < indexOf(finding),
    symptomsOf: (finding) => {
      const subject = placed[indexOf(finding)]?.subject;
      if (subject === undefined || subject === 'machine' || !acts(finding, 'symptom')) return [];
      return [subject, ...alsoFailing(subject, finding)].map((each) => ({ subject: each, node: finding.node }));
    },
  };
}

function alsoFailing(subject: Subject, { code }: Coded): readonly Subject[] {
  // These components talk over the machines' own network.
  if (subject === 'etcd' || subject === 'control plane') return ['network'];
  return code === 'pod-not-started' ? ['runtime'] : [];
}
