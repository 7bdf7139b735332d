import type { Fact } from '../../plan/fact.ts';

/**
 * What every look knows about a machine. A deployment adds what its actions need (`HostFacts`), and an audit what its
 * rules need (`AuditFacts`). Code that takes this type works with both, for example `componentOf` and `pathsOf`.
 */
export interface MachineFacts extends RunningMachine {
  readonly certificates: Readonly<Record<string, CertificateFact>>;
  readonly kubeconfigs: Readonly<Record<string, KubeconfigFact>>;
  /** The requested paths. A missing one is `absent`. */
  readonly files: Readonly<Record<string, FoundFile>>;
}

/** The facts that need no path. They show where the files of a machine are. */
export interface RunningMachine {
  readonly identity: IdentityFacts;
  readonly addresses: readonly AddressFact[];
  /** Processes of the components. Those of clusters in containers are left out. */
  readonly processes: readonly ProcessFact[];
}

/** A path, as far as all looks describe it alike. */
export interface FoundFile {
  readonly type: 'absent' | 'file' | 'link' | 'directory' | 'other' | 'later';
  readonly sha256?: string;
  /** Only if it was requested. */
  readonly text?: string;
}

export interface IdentityFacts {
  readonly hostname: string;
  readonly machineId: string;
  readonly productUuid: Fact<string>;
  /** By interface, without loopback. */
  readonly macs: Readonly<Record<string, string>>;
  readonly sshHostKeys: readonly string[];
}

export interface AddressFact {
  readonly interface: string;
  readonly address: string;
  /** That of the peer, if the interface connects only two machines. */
  readonly prefixLength: number;
  /** It may move to another machine: a secondary address, or one without a network of its own. */
  readonly isFloating?: true;
}

export interface ProcessFact {
  /** Base name of the program. */
  readonly name: string;
  readonly pid: number;
  /** Clock ticks since boot, as in `/proc/PID/stat`. They show whether a process was restarted. */
  readonly startTicks: number;
  readonly args: readonly string[];
  /** Its systemd unit, or empty in a pod. Only if the look asked for the origin of processes. */
  readonly unit?: string;
  /** Variables that configure etcd or name proxies. Only if the look asked for the origin of processes. */
  readonly environment?: Readonly<Record<string, string>>;
}

export interface CertificateFact {
  readonly subject: string;
  readonly issuer: string;
  readonly names: readonly string[];
  readonly addresses: readonly string[];
  /** RFC 3339, UTC. */
  readonly notAfter: string;
  /** Only if it was not valid yet at the time of the look. RFC 3339, UTC. */
  readonly startsAt?: string;
  /** It is a kubelet's, and was signed for at most a day, as a repair does. */
  readonly isShortLived?: true;
  /** Only of a CA whose life is so short that it is due for rotation later than others. */
  readonly caLifeMs?: number;
  readonly fingerprint: string;
}

/** A kubeconfig without its keys. */
export interface KubeconfigFact {
  readonly server: string;
  readonly clientCertificate?: CertificateFact;
  /** The kubeconfig itself contains the certificate, instead of a path to a file that is renewed. */
  readonly embedsCertificate?: true;
}

export type ManifestFact = StaticPod | BrokenManifest;

export interface StaticPod {
  readonly path: string;
  readonly type: 'pod';
  readonly name: string;
  readonly component: string;
  readonly image: string;
  readonly args: readonly LineText[];
  /** Only proxy variables, without credentials. */
  readonly environment: readonly LineSetting[];
  readonly hostPaths: readonly HostPath[];
  /** Of the first container. Absent if it has none. */
  readonly probes?: readonly HttpProbe[];
  /**
   * `host:port` of this machine's API server as kubeadm wrote it into the manifest. Extra arguments do not change it.
   */
  readonly advertisedEndpoint?: string;
}

export interface HttpProbe {
  /** Such as `startupProbe`. */
  readonly name: string;
  /** Empty if the kubelet asks the address of the pod. */
  readonly host: string;
  readonly line: number;
}

export interface HostPath {
  readonly path: string;
  readonly line: number;
  /** Whether the kubelet creates a missing path. */
  readonly isMade: boolean;
}

export interface BrokenManifest {
  readonly path: string;
  readonly type: 'broken';
  readonly why: string;
}

export interface KubeletConfigFact {
  readonly path: string;
  /** Field path to value. */
  readonly fields: Readonly<Record<string, LineText>>;
}

/** A text and its line number, from 1. */
export interface LineText {
  readonly text: string;
  readonly line: number;
}

export interface LineSetting {
  readonly name: string;
  readonly value: string;
  readonly line: number;
}
