import type { ClusterWide, ComponentArg } from '../../model/cluster.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import { NEWEST_DEFAULTS } from '../../model/defaults-version.ts';
import type { DefaultsVersion } from '../../model/defaults-version.ts';
import { constant, text } from '../../model/scope.ts';
import type { ClusterScoped } from '../../model/scope.ts';
import { ADMISSION_CONFIG, API_SERVER_DIR, AUDIT_POLICY, ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';

type SharedArg = ComponentArg<ClusterScoped<string>>;

interface DefaultFlag extends SharedArg {
  /** The first version of defaults that has it. */
  readonly since: DefaultsVersion;
}

/** CIS 1.2.15, 1.3.2, 1.4.1: the profiling handlers show internals and cost time. */
const NO_PROFILING: DefaultFlag = { since: 2, name: constant('profiling'), value: constant('false') };

const AUDIT_LOG_DIR = constant('/var/log/kubernetes/audit');

/** A directory of the node that is mounted into its API server. */
export interface ExtraVolume {
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly pathType: string;
  readonly readOnly?: true;
}

const CONFIG_VOLUME = { name: 'kubewright-config', hostPath: API_SERVER_DIR, mountPath: API_SERVER_DIR, readOnly: true, pathType: 'Directory' } as const;
const AUDIT_VOLUME = { name: 'audit-log', hostPath: AUDIT_LOG_DIR, mountPath: AUDIT_LOG_DIR, pathType: 'DirectoryOrCreate' } as const;

/** Names of all volumes that kubewright adds to API servers. */
export const EXTRA_VOLUMES: readonly string[] = [CONFIG_VOLUME.name, AUDIT_VOLUME.name];

/** Directories of the files that the flags of API servers name, as kubeadm mounts them. */
export function volumesOfApiServer({ podSecurity }: Pick<ClusterWide, 'podSecurity'>, version: DefaultsVersion): readonly (typeof CONFIG_VOLUME | typeof AUDIT_VOLUME)[] {
  if (version >= 2) return [CONFIG_VOLUME, AUDIT_VOLUME];
  return podSecurity === undefined ? [] : [CONFIG_VOLUME];
}

/** Flags that control planes get unless the cluster file sets them. */
const DEFAULT_FLAGS: Readonly<Record<ControlPlaneComponent, readonly DefaultFlag[]>> = {
  apiServer: [
    NO_PROFILING,
    /** CIS 1.2.16 to 1.2.19. There are at most eleven files of 100 MB, and the ten full ones are compressed. */
    { since: 2, name: constant('audit-log-path'), value: text`${AUDIT_LOG_DIR}/audit.log` },
    { since: 2, name: constant('audit-log-maxage'), value: constant('30') },
    { since: 2, name: constant('audit-log-maxbackup'), value: constant('10') },
    { since: 2, name: constant('audit-log-maxsize'), value: constant('100') },
    { since: 2, name: constant('audit-log-compress'), value: constant('true') },
    { since: 2, name: constant('audit-policy-file'), value: constant(AUDIT_POLICY) },
    { since: 3, name: constant('encryption-provider-config'), value: constant(ENCRYPTION_CONFIG) },
    /** A changed file takes effect within a minute, without a restart. */
    { since: 3, name: constant('encryption-provider-config-automatic-reload'), value: constant('true') },
    /** CIS 1.2.30: a pod's token is valid for an hour, not for a year. Clients must read it again, as client-go does. */
    { since: 2, name: constant('service-account-extend-token-expiration'), value: constant('false') },
    /** CIS 1.2.5: API servers send requests for logs and commands only to kubelets with a certificate of the cluster. */
    { since: 2, name: constant('kubelet-certificate-authority'), value: constant('/etc/kubernetes/pki/ca.crt') },
  ],
  controllerManager: [
    /**
     * How long a node may be silent before its pods leave the services. The default of Kubernetes is 50 s, for kubelets that notice a dead API server only after 45 s. Here, each
     * node's proxy closes such connections within 3 s. A new controller manager takes over 15 s after the old one died, and starts counting again. With 50 s, requests would go to
     * a dead CoreDNS for 70 s.
     */
    { since: 1, name: constant('node-monitor-grace-period'), value: constant('30s') },
    NO_PROFILING,
  ],
  scheduler: [NO_PROFILING],
  etcd: [],
};

type Flags = Pick<ClusterWide, 'args' | 'podSecurity'>;

const ADMISSION: SharedArg = { name: constant('admission-control-config-file'), value: constant(ADMISSION_CONFIG) };

/**
 * The flags of a component in clusters of this version. Defaults that the file does not set come first, then the flags of the file. kubeadm passes on every flag, even repeated
 * ones.
 */
export function flagsWithDefaults(component: ControlPlaneComponent, { args, podSecurity }: Flags, version: DefaultsVersion): readonly SharedArg[] {
  const own = args[component];
  const given = DEFAULT_FLAGS[component].filter(({ since, name }) => since <= version && !own.some((arg) => arg.name === name));
  const admission = component === 'apiServer' && podSecurity !== undefined ? [ADMISSION] : [];
  return [...given.map(({ name, value }) => ({ name, value })), ...admission, ...own];
}

/** The newest version of the defaults of which a cluster has all flags. It identifies the version of clusters without a record. */
export function versionOfFlags(held: Readonly<Partial<Record<ControlPlaneComponent, readonly ComponentArg<string>[]>>>): DefaultsVersion {
  const hasAll = (version: DefaultsVersion): boolean =>
    Object.entries(DEFAULT_FLAGS).every(([component, flags]) =>
      flags.every(({ name, since }) => since > version || held[component as ControlPlaneComponent]?.some((arg) => arg.name === name) === true),
    );
  return ([NEWEST_DEFAULTS, 2] as const).find(hasAll) ?? 1;
}
