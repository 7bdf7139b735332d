/**
 * Defaults that not every cluster has, by the name that `spec.defaults` takes. A running cluster keeps the features of
 * its creation until its file asks for more. The number is the first version of the defaults with the feature.
 * It exists only for the record in the cluster: all other code asks for names.
 * `apply` plans `private-files`, `certificate-timer` and `no-empty-etcd` whatever the record says. So they are no
 * change of the settings, which would hold up an upgrade.
 */
const SINCE = {
  'audit-log': 2,
  'no-profiling': 2,
  'short-lived-tokens': 2,
  'signed-kubelet-certificates': 2,
  'seccomp-default': 2,
  'private-files': 2,
  'network-policies': 2,
  'quick-dns-readiness': 2,
  'encrypted-secrets': 3,
  'rare-container-stats': 3,
  'kube-proxy-cpu-request': 4,
  'quick-flannel-start': 4,
  'quick-api-server-shutdown': 5,
  'patient-metrics-probes': 5,
  'full-file-limit': 6,
  'machine-resolver': 6,
  'no-needrestart': 6,
  'certificate-timer': 7,
  'cilium-host-ports': 8,
  'hubble-renewal': 8,
  'no-empty-etcd': 9,
  'reserved-resources': 10,
  'proportional-rollouts': 11,
  'synced-images': 12,
  'pod-security': 12,
  'closed-pod-network': 12,
} as const;

export type Feature = keyof typeof SINCE;
type Version = 1 | (typeof SINCE)[Feature];
export type Features = ReadonlySet<Feature>;

export const featureNames = Object.keys(SINCE) as readonly Feature[];

/** The features of a version of the defaults. Version 1 has none. */
export function featuresOfVersion(version: number): Features {
  return new Set(featureNames.filter((name) => SINCE[name] <= version));
}

/** New clusters get all features. */
export const ALL_FEATURES: Features = new Set(featureNames);
export const NO_FEATURES: Features = new Set();

/** Every version of the defaults, the newest first. */
export const defaultsVersions: readonly Version[] = [...new Set<Version>([1, ...Object.values(SINCE)])].toReversed();

/** `spec.defaults`. The number 2 stands for all features of that version. */
export type AskedFeatures = 2 | readonly Feature[];

/** The features of a running cluster, together with those that its file asks for. */
export function withAsked(held: Features, asked: AskedFeatures = []): Features {
  return new Set([...held, ...(typeof asked === 'number' ? featuresOfVersion(asked) : asked)]);
}

/**
 * These reach the whole cluster at once, and a plan without them would not undo them. So they cannot be tried.
 * Without `encrypted-secrets`, it would also make the Secrets unreadable.
 */
const ONE_WAY: readonly Feature[] = [
  'encrypted-secrets',
  'kube-proxy-cpu-request',
  'certificate-timer',
  'hubble-renewal',
  'proportional-rollouts',
  'closed-pod-network',
];

export const canBeTried = (name: Feature): boolean => !ONE_WAY.includes(name);

export const without = (features: Features, others: Features): Features =>
  new Set([...features].filter((name) => !others.has(name)));

/** Features as a cluster records them. Earlier versions of kubewright read only the number. */
export interface FeatureRecord {
  /** The newest version of which the cluster has all features. Absent for version 1. */
  readonly defaults?: Version;
  /** Features of later versions. Absent if there are none. */
  readonly features?: readonly Feature[];
}

export function recordOf(features: Features): FeatureRecord {
  const version =
    defaultsVersions.find((each) => [...featuresOfVersion(each)].every((name) => features.has(name))) ?? 1;
  const later = featureNames.filter((name) => features.has(name) && SINCE[name] > version);
  return { ...(version > 1 && { defaults: version }), ...(later.length > 0 && { features: later }) };
}

/** The number and the names in a record that only a later kubewright knows. */
export function laterFeaturesIn({ defaults, features }: { readonly defaults?: unknown; readonly features?: unknown }): {
  readonly version: number | undefined;
  readonly names: readonly string[];
} {
  const names: readonly unknown[] = Array.isArray(features) ? features : [];
  return {
    version: typeof defaults === 'number' && defaultsVersions.every((each) => each < defaults) ? defaults : undefined,
    names: names.filter((name) => typeof name === 'string').filter((name) => !Object.hasOwn(SINCE, name)),
  };
}

/** Reads a record. It ignores what only a later kubewright knows. */
export function featuresOfRecord({
  defaults,
  features,
}: {
  readonly defaults?: unknown;
  readonly features?: unknown;
}): Features {
  const named = featureNames.filter((name) => Array.isArray(features) && features.includes(name));
  return withAsked(featuresOfVersion(typeof defaults === 'number' ? defaults : 1), named);
}
