/**
 * Version of a cluster's defaults. A running cluster keeps the defaults of its creation until its file asks for newer ones.
 * 1: clusters whose record names no version.
 * 2: settings of the CIS benchmark, serving certificates of kubelets, network policies.
 * 3: Secrets are encrypted at rest, and containerd collects statistics less often.
 * 4: kube-proxy has a CPU request. flannel has no init containers, and checks its rules less often.
 */
export type DefaultsVersion = 1 | 2 | 3 | 4;

/** The version for new clusters. */
export const NEWEST_DEFAULTS = 4 satisfies DefaultsVersion;

/** The first version in which Secrets are encrypted. */
export const ENCRYPTING_DEFAULTS = 3 satisfies DefaultsVersion;

/**
 * The newest version that a running cluster can adopt. It excludes encryption, because API servers get the key one after another. Those without the key could not read the Secrets
 * that the others write.
 */
export const ADOPTABLE_DEFAULTS = 2 satisfies DefaultsVersion;

/** The version that a record names. If a later kubewright wrote the record, it is the newest version known here. */
export function defaultsVersionOf(recorded: unknown): DefaultsVersion {
  if (recorded === 2 || recorded === 3) return recorded;
  return typeof recorded === 'number' && recorded >= NEWEST_DEFAULTS ? NEWEST_DEFAULTS : 1;
}
