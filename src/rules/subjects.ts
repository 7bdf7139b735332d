/**
 * A `cause` explains the symptoms that come after it. A `symptom` says only that something does not work.
 * A `link` is both. `early` is neither, and only has its place in a report.
 */
type Role = 'cause' | 'symptom' | 'link' | 'early';

/** The subjects of the rules. Each needs those before it. */
export const SUBJECTS = [
  'machine',
  'network',
  'runtime',
  'kubelet',
  'etcd',
  'control plane',
  'pod network',
  'services',
  'dns',
  'add-ons',
] as const;

export type Subject = (typeof SUBJECTS)[number];

/** Where a rule of `verify` stands among causes and symptoms. Within a subject, the list of rules gives the order. */
export interface Place {
  /** The last subject that must work for it: a node is Ready only with its API server and its CNI plugin. */
  readonly subject: Subject;
  readonly role: Role;
}

/** Something that does not work, on a node or in the whole cluster. */
export interface Symptom {
  readonly subject: Subject;
  readonly node?: string | undefined;
  /**
   * It has harmless reasons too, such as a slow host or a NetworkPolicy. It then confirms only the cheap conditions,
   * which judge the kernel's state. The others also judge files that may have no effect.
   */
  readonly isDoubtful?: true;
}

/** This subject, and all that need it. */
export const from = (subject: Subject): readonly Subject[] => SUBJECTS.slice(SUBJECTS.indexOf(subject));
