import type { RuntimeVersions } from '../model/runtime-versions.ts';
import type { Fact } from '../plan/fact.ts';
import type { EncryptionFacts } from './encryption/encryption-facts.ts';
import type { LedgerFacts } from './ledger/ledger-facts.ts';
import type { MachineFacts } from './machine/machine-facts.ts';
import type { OwnEtcdFacts } from './own-etcd/own-etcd.ts';
import type { PreflightFacts, LookedAt } from './preflight/preflight-facts.ts';
import type { MachineState } from './machine/machine-state.ts';
import type { RuntimeFile } from './machine/runtime-config.ts';
import type { ManifestCopy } from './manifest-copies.ts';
import type { RebootState } from './machine/reboot-state.ts';
import type { ResourceFacts } from './machine/resources.ts';
import type { FileHealth } from './damage/flaws.ts';

/**
 * The state of a file. `later`: a step will write it, so its content is known only after that step.
 * Its mode may be known before.
 */
export type FileFact =
  | { readonly type: 'absent' }
  | {
      readonly type: 'file';
      readonly sha256: string;
      readonly sizeBytes: number;
      readonly mode: string;
      readonly owner: string;
      readonly text?: string;
    }
  | { readonly type: 'link'; readonly target: string; readonly targetSizeBytes: number | undefined }
  | { readonly type: 'directory'; readonly mode: string; readonly owner: string }
  | { readonly type: 'later'; readonly after: string; readonly mode?: string };

export interface UnitFact {
  /** Words of systemd: `loaded`, `not-found`; `active`, `inactive`, `failed`; `enabled`, `disabled`, ... */
  readonly load: string;
  readonly active: string;
  readonly enabled: string;
  readonly mainPid: number;
  /** It has ended by itself within the last minute, and systemd has started it again. */
  readonly hasEndedLately?: true;
  /** Digests of the unit's inputs at the start of its process, one a line. `record-inputs` writes them. */
  readonly startedWith?: string;
}

export interface RunFact {
  readonly runId: string;
  readonly stepId: string;
  readonly token: number;
  readonly state: 'running' | 'ended' | 'lost';
  readonly exitCode?: number;
}

/** A host's lock with its current or last owner. Its number only increases. */
export interface LockFact {
  readonly token: number;
  readonly runId: string;
  /** `user@machine pid N`. */
  readonly owner: string;
  readonly since: string;
  readonly expires: string;
  /** Neither released nor expired, by the host's own clock. */
  readonly isHeld: boolean;
  /** Its run never released it, for example after a crash. */
  readonly isExpired?: true;
}

export interface PlatformFacts {
  readonly osId: string;
  readonly osLike: readonly string[];
  readonly osVersion: string;
  readonly osName: string;
  readonly kernel: string;
  readonly architecture: string;
  /** `none` if the machine is not a container. Otherwise the output of `systemd-detect-virt --container`. */
  readonly container: string;
  readonly cgroup: 'v1' | 'v2';
  readonly hasCapSysResource: boolean;
  readonly openFilesHardLimit: number;
  readonly isSwapOn: boolean;
  readonly isResolvedActive: boolean;
  /** systemd-resolved runs, but `/etc/resolv.conf` does not lead to it. */
  readonly isResolvedBypassed?: true;
  /** Loaded or built in. */
  readonly kernelModules: readonly string[];
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly bootId: string;
}

/** Facts of one host from one round trip. The maps contain only what was requested. */
export interface HostFacts extends MachineFacts {
  readonly platform: PlatformFacts;
  readonly files: Readonly<Record<string, FileFact>>;
  readonly units: Readonly<Record<string, UnitFact>>;
  /** `undefined` if the kernel has no such setting. */
  readonly sysctls: Readonly<Record<string, string | undefined>>;
  readonly packages: Readonly<Record<string, string | undefined>>;
  /** Image name to manifest digest in the runtime's `k8s.io` namespace. */
  readonly images: Fact<Readonly<Record<string, string>>>;
  /** containerd has its socket, and did not list its images. The Node may stay Ready for minutes. */
  readonly isRuntimeSilent?: true;
  /** Its pods with the address of kubewright's DNS cache. It comes with `images`, and is absent if there are none. */
  readonly dnsCacheUsers?: readonly string[];
  /** Hosts files of the host-network pods on this host, by pod uid. */
  readonly podHosts: Readonly<Record<string, string>>;
  /** Whether `/var/lib/etcd/member` exists. */
  readonly hasEtcdData: boolean;
  /** It was a node, and other tools have reset it. kubewright's own reset leaves no such trace. */
  readonly isFormerMember?: true;
  /** Absent if there are none. */
  readonly manifestCopies?: readonly ManifestCopy[];
  readonly runs: readonly RunFact[];
  readonly lock: LockFact | undefined;
  /** Only if it was requested. */
  readonly preflight?: PreflightFacts;
  /** Only if it was requested. */
  readonly ledger?: LedgerFacts;
  /** Only if it was requested. */
  readonly machine?: MachineState;
  /** Only if it was requested. */
  readonly runtime?: readonly RuntimeFile[];
  /** Of the programs in /usr/local/bin, if `runtime` was requested. No action predicts them. */
  readonly runtimeVersions?: RuntimeVersions;
  /** Only if it was requested. */
  readonly reboot?: RebootState;
  /** Only if it was requested. */
  readonly resources?: ResourceFacts;
  /** Only if it was requested. */
  readonly encryption?: EncryptionFacts;
  /** Only if it was requested. */
  readonly ownEtcd?: OwnEtcdFacts;
  /** Only if it was requested. */
  readonly fileHealth?: FileHealth;
  /** It comes with `fileHealth`, and has only the cheap facts. */
  readonly surroundings?: PreflightFacts;
  readonly lookedAt?: LookedAt;
}
