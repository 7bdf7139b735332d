import type { Fact } from '../../../plan/fact.ts';
import type {
  CertificateFact,
  KubeconfigFact,
  KubeletConfigFact,
  LineSetting,
  LineText,
  MachineFacts,
  ManifestFact,
} from '../../../facts/machine/machine-facts.ts';

/**
 * A machine as an audit sees it. Any tool may have made the cluster, so the paths come from the machine's processes.
 */
export interface AuditFacts extends MachineFacts {
  /** Files in the directory from which the kubelet reads static pods. */
  readonly manifests: readonly ManifestFact[];
  /** The configuration that the running kubelet uses. */
  readonly kubeletConfig: Fact<KubeletConfigFact>;
  readonly units: Readonly<Record<string, UnitSettings>>;
  /** Directories and files that show which deployment tool was used. */
  readonly marks: readonly string[];
  /** Absent if the machine has no runc, or if its version has the suffix of a distribution. */
  readonly runcVersion?: string;
  readonly files: Readonly<Record<string, PathFact>>;
  /** Names of the files in the directories of certificates. */
  readonly directories: Readonly<Record<string, readonly string[]>>;
  readonly certificates: Readonly<Record<string, MachineCertificate>>;
  /** sha256 of the public half of each private key that a component names. The key itself stays on the machine. */
  readonly publicKeys: Readonly<Record<string, Fact<string>>>;
  readonly kubeconfigs: Readonly<Record<string, KubeconfigView>>;
  /** Settings of environment files of units, such as `ETCD_NAME`. */
  readonly environmentFiles: Readonly<Record<string, readonly LineSetting[]>>;
  readonly balancers: readonly BalancerFact[];
  readonly joinFiles: readonly JoinFileFact[];
  /** Addresses of the API servers' host names in kubeconfigs, as this machine resolves them. Empty if it cannot. */
  readonly names: Readonly<Record<string, readonly string[]>>;
  /** Whether the servers that kubeconfigs name answered. */
  readonly answers: Readonly<Record<string, boolean>>;
}

export interface UnitSettings {
  readonly environmentFiles: readonly string[];
  /** `IPAddressAllow`, without prefix lengths for single addresses. */
  readonly allowedAddresses: readonly string[];
}

/** What is at a path, or behind the link there. Only files that all control planes must have alike have a digest. */
export type PathFact =
  | { readonly type: 'absent' }
  | { readonly type: 'file'; readonly sha256?: string }
  | { readonly type: 'directory' | 'other' };

export interface MachineCertificate extends CertificateFact {
  /** RFC 3339, UTC. */
  readonly notBefore: string;
  readonly isCA: boolean;
  /** sha256 of the public key. */
  readonly publicKey: string;
  /** Fingerprints of the CAs on the machine that signed it. */
  readonly signedBy: readonly string[];
}

export interface KubeconfigView extends KubeconfigFact {
  /** Line of `server`. */
  readonly line: number;
  readonly tlsServerName: string;
  readonly skipsVerification: boolean;
  /** Fingerprints of its CAs. */
  readonly authorities: readonly string[];
  readonly clientCertificate?: MachineCertificate;
}

/** A load balancer for the API that runs on the machine itself. */
export interface BalancerFact {
  readonly program: string;
  readonly path: string;
  /** `host:port` and its line. */
  readonly upstreams: readonly LineText[];
}

/** A kubeadm JoinConfiguration that was left behind. */
export interface JoinFileFact {
  readonly path: string;
  readonly endpoint: LineText | undefined;
  readonly skipsVerification: LineText | undefined;
}
