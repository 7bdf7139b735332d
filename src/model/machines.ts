import type { Membership } from './membership.ts';
import type { ClusterScoped } from './scope.ts';

/** Whom the firewalls of the nodes admit. */
export interface FirewallSettings {
  /** Ranges that contain nodes, from the cluster file. */
  readonly nodeNetworks: readonly ClusterScoped<string>[];
  /** Addresses of the nodes outside these ranges. */
  readonly otherNodes: Membership<string>;
  /** Ranges from which people reach the API servers. */
  readonly apiClients: readonly ClusterScoped<string>[];
}

/**
 * Changes to stock machines that the cluster file permits. If a field is absent, kubewright leaves that part as it is.
 */
export interface MachineSettings {
  readonly swap?: 'disable';
  readonly selinux?: 'label' | 'permissive';
  readonly kernelModules?: 'install';
  readonly reservedCgroups?: 'create';
  readonly firewall?: FirewallSettings;
}

/** The unit of a control group like `/kube.slice`. Undefined for other values. */
export function sliceOf(group: unknown): string | undefined {
  return typeof group === 'string' ? /^\/(\w+\.slice)$/.exec(group)?.[1] : undefined;
}
