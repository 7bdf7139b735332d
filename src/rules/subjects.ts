/**
 * A `cause` explains the symptoms that come after it. A `symptom` says only that something does not work.
 * A `link` is both. `early` is neither, and only has its place in a report.
 */
type Role = 'cause' | 'symptom' | 'link' | 'early';

/**
 * The subjects of the rules. Each needs those before it. A code of `verify` is listed with the last subject that must
 * work for it: a node is Ready only with its API server and its CNI plugin.
 */
const SUBJECTS = {
  machine: {
    'machine-bare': 'cause',
    'certificate-not-yet-valid': 'cause',
    'node-pressure': 'cause',
    'disk-full': 'symptom',
  },
  network: {},
  runtime: { 'service-stopped': 'cause' },
  kubelet: {},
  etcd: { 'etcd-alarm': 'cause', 'etcd-health': 'symptom' },
  'control plane': {
    'manifest-identity': 'early',
    'process-identity': 'symptom',
    'api-not-ready': 'link',
    'api-endpoint-missing': 'symptom',
    'proxy-upstreams': 'symptom',
    'virtual-address': 'symptom',
    'kubelet-certificate': 'symptom',
    'kubelet-unreachable': 'symptom',
  },
  'pod network': {
    'addon-down': 'symptom',
    'node-not-ready': 'link',
    'restore-unfinished': 'cause',
    'pods-rejected': 'link',
    'pod-not-started': 'link',
    'pod-network': 'link',
  },
  services: { 'addon-missing': 'cause', 'pod-service': 'link' },
  dns: { 'node-uninitialized': 'cause', 'pod-dns': 'symptom' },
  'add-ons': {
    'api-down': 'symptom',
    'addon-unhealthy': 'symptom',
    'namespace-stuck': 'symptom',
    'network-policies': 'symptom',
    'node-metrics': 'symptom',
    'preset-broken': 'symptom',
    'replicas-spread': 'symptom',
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Role>>>>;

export type Subject = keyof typeof SUBJECTS;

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

const ORDER = Object.keys(SUBJECTS) as readonly Subject[];
const CODES = ORDER.flatMap((subject) =>
  Object.entries<Role>(SUBJECTS[subject]).map(([code, role]) => ({ code, role, subject })),
);

interface Coded {
  readonly code: string;
}

/** This subject, and all that need it. */
export const from = (subject: Subject): readonly Subject[] => ORDER.slice(ORDER.indexOf(subject));

function placeOf({ code }: Coded): number {
  const index = CODES.findIndex((each) => each.code === code);
  return index === -1 ? CODES.length : index;
}

const hasRole = (finding: Coded, role: Role): boolean => [role, 'link'].includes(CODES[placeOf(finding)]?.role ?? '');

/** The order of a report. Findings that name a cause come before those that say only what fails. */
export function rankOf(finding: Coded): number {
  const role = CODES[placeOf(finding)]?.role;
  return placeOf(finding) + (role === 'cause' || role === 'early' ? 0 : CODES.length);
}

/** The place in a report after all failures of lower subjects. */
export const rankBefore = (subject: Subject): number =>
  CODES.length + CODES.findIndex((each) => each.subject === subject) - 0.5;

export const explains = (cause: Coded, finding: Coded): boolean =>
  hasRole(cause, 'cause') && hasRole(finding, 'symptom') && placeOf(cause) < placeOf(finding);

/** What fails, if the finding names no cause. The machine needs nothing else, so its findings are never symptoms. */
export function symptomsOf(finding: Coded & Pick<Symptom, 'node'>): readonly Symptom[] {
  const subject = CODES[placeOf(finding)]?.subject;
  if (subject === undefined || subject === 'machine' || !hasRole(finding, 'symptom')) return [];
  // These components talk over the machines' own network.
  const isBetweenMachines = subject === 'etcd' || subject === 'control plane';
  const more = isBetweenMachines
    ? ['network' as const]
    : finding.code === 'pod-not-started'
      ? ['runtime' as const]
      : [];
  return [subject, ...more].map((each) => ({ subject: each, node: finding.node }));
}
