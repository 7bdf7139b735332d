import type { Fact } from '../../plan/fact.ts';
import type { ListedMember } from '../decisions/member-differences.ts';
import type { FailedCheck } from './kubeadm-checks.ts';

/** A resource of an API version that a later release no longer serves. */
export interface RequestedApi {
  /** `networking.k8s.io/v1beta1 servicecidrs`. */
  readonly api: string;
  /** The first minor release without it: `1.37`. */
  readonly removedIn: string;
}

/** A client that has requested such a resource. */
export interface ApiClient {
  readonly api: string;
  /** As it logged in: `system:serviceaccount:shop:operator`. */
  readonly user: string;
  /** The program, as it names itself. */
  readonly agent: string;
  /** Day of its last request: `2026-12-20`. */
  readonly day: string;
}

/** Free space of a directory. Directories on the same file system share it. */
export interface SpaceFact {
  readonly path: string;
  readonly availableBytes: number;
  readonly mountPoint: string;
}

/** What decides whether a node can be upgraded. */
export interface UpgradeFacts {
  readonly spaces: readonly SpaceFact[];
  /** The checks of kubeadm that fail. */
  readonly kubeadm?: Fact<readonly FailedCheck[]>;
  /** Only of control planes. */
  readonly controlPlane?: {
    /** Size of etcd's data. */
    readonly etcdBytes: number;
    /** The members that its own etcd lists. */
    readonly members: Fact<readonly ListedMember[]>;
    /** Deprecated resources that clients have requested since the API server started. */
    readonly requested: Fact<readonly RequestedApi[]>;
    /** Clients of resources that the next minor release removes, from the audit log. */
    readonly clients: Fact<readonly ApiClient[]>;
  };
}

/** What one API server knows about the use of deprecated APIs. */
export type ApiUse = Pick<NonNullable<UpgradeFacts['controlPlane']>, 'requested' | 'clients'>;
