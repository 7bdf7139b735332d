import type { ListenerFact } from '../preflight/preflight-facts.ts';

/** State of a service in systemd's words. */
export interface ServiceState {
  readonly load: string;
  readonly active: string;
  readonly sub: string;
  /** Why the last process ended: `exit-code`, `oom-kill`, `success`. */
  readonly result: string;
  readonly restarts: number;
}

/** A container that has ended and was not replaced by a newer one with the same name. */
export interface EndedContainer {
  readonly name: string;
  readonly exitCode: number;
  readonly reason: string;
  /** Its last lines. */
  readonly log: readonly string[];
}

/** Free space of a file system. */
export interface DiskRoom {
  readonly mountPoint: string;
  readonly availableBytes: number;
  readonly sizeBytes: number;
}

/** A flag that a file gives to the kubelet, without its value. */
export interface KubeletFlagSource {
  readonly file: string;
  readonly flag: string;
}

/** A warning event of the cluster about an object such as `DaemonSet/kube-flannel-ds`. */
export interface ClusterWarning {
  readonly object: string;
  readonly reason: string;
  readonly message: string;
}

/** A condition of a Node object that shows a problem. */
export interface BadCondition {
  readonly node: string;
  readonly type: string;
  readonly reason: string;
  readonly message: string;
}

/**
 * The state of a node after something failed there.
 * All texts come from the node, with limited length and without secrets.
 */
export interface TroubleFacts {
  readonly services: Readonly<Record<string, ServiceState>>;
  /** Errors of the last minute, the newest last. */
  readonly kubeletLog: readonly string[];
  readonly runtimeLog: readonly string[];
  readonly ended: readonly EndedContainer[];
  readonly disks: readonly DiskRoom[];
  /** Mount points of file systems with free space but without free inodes. */
  readonly withoutInodes: readonly string[];
  readonly listeners: readonly ListenerFact[];
  readonly kubeletFlags: readonly KubeletFlagSource[];
  /** Warnings of the last minutes, from the API server on this node. Empty if it has none. */
  readonly warnings: readonly ClusterWarning[];
  readonly conditions: readonly BadCondition[];
  /** The questions to the node that were cut off, in words. Absent if there are none. */
  readonly late?: readonly string[];
  /** The same for the questions to the API server. */
  readonly unread?: readonly string[];
}
