import type { ClusterWide, ComponentArg } from '../../model/cluster.ts';
import { controlPlaneComponents, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import {
  NO_FEATURES,
  defaultsVersions,
  featuresOfVersion,
  without,
  type Feature,
  type Features,
} from '../../model/features.ts';
import { podSecurityOf } from '../../model/pod-security.ts';
import { constant, text, type ClusterScoped } from '../../model/scope.ts';
import { ADMISSION_CONFIG, API_SERVER_DIR, AUDIT_POLICY, ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { FILE_FLAGS, FILE_FOLDERS } from '../../model/control-plane-files.ts';
import { CA_CHAIN } from '../../model/ca-chain.ts';

type SharedArg = ComponentArg<ClusterScoped<string>>;

interface DefaultFlag extends SharedArg {
  /** Absent if all clusters have the flag. */
  readonly feature?: Feature;
}

/** CIS 1.2.15, 1.3.2, 1.4.1: the profiling handlers show internals and cost time. */
const NO_PROFILING: DefaultFlag = { feature: 'no-profiling', name: constant('profiling'), value: constant('false') };

const AUDIT_LOG_DIR = constant('/var/log/kubernetes/audit');

/** A directory of the node that is mounted into a component. */
export interface ExtraVolume {
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly pathType: string;
  readonly readOnly?: true;
}

const CONFIG_VOLUME = {
  name: 'kubewright-config',
  hostPath: API_SERVER_DIR,
  mountPath: API_SERVER_DIR,
  readOnly: true,
  pathType: 'Directory',
} as const;
const auditVolume = (folder: ClusterScoped<string>) =>
  ({ name: 'audit-log', hostPath: folder, mountPath: folder, pathType: 'DirectoryOrCreate' }) as const;

const SCHEDULER_VOLUME = {
  ...CONFIG_VOLUME,
  hostPath: FILE_FOLDERS.scheduler,
  mountPath: FILE_FOLDERS.scheduler,
} as const;

/** Names of all volumes that kubewright adds to components. */
export const EXTRA_VOLUMES: readonly string[] = [CONFIG_VOLUME.name, auditVolume(AUDIT_LOG_DIR).name];

type OwnVolume = typeof CONFIG_VOLUME | ReturnType<typeof auditVolume> | typeof SCHEDULER_VOLUME;

/** An audit policy of the user needs the log, also in a cluster whose defaults have none. */
const hasAuditLog = ({ files = [] }: Pick<ClusterWide, 'files'>, features: Features): boolean =>
  features.has('audit-log') || files.some(({ key }) => key === 'auditPolicy');

/** Directories of the files that the flags of a component name, as kubeadm mounts them. */
export function volumesOf(
  component: ControlPlaneComponent,
  wide: Pick<ClusterWide, 'podSecurity' | 'files' | 'args' | 'auditLogFolder'>,
  features: Features,
): readonly OwnVolume[] {
  const hasFiles = wide.files?.some((file) => file.component === component) === true;
  if (component !== 'apiServer') return hasFiles ? [SCHEDULER_VOLUME] : [];
  if (hasAuditLog(wide, features)) return [CONFIG_VOLUME, auditVolume(wide.auditLogFolder ?? AUDIT_LOG_DIR)];
  const hasLevel = podSecurityOf(wide, features) !== undefined;
  return hasFiles || hasLevel || features.has('encrypted-secrets') ? [CONFIG_VOLUME] : [];
}

/** Flags that control planes get unless the cluster file sets them. */
const DEFAULT_FLAGS: Readonly<Record<ControlPlaneComponent, readonly DefaultFlag[]>> = {
  apiServer: [
    NO_PROFILING,
    /** CIS 1.2.16 to 1.2.19. There are at most eleven files of 100 MB, and the ten full ones are compressed. */
    { feature: 'audit-log', name: constant('audit-log-path'), value: text`${AUDIT_LOG_DIR}/audit.log` },
    { feature: 'audit-log', name: constant('audit-log-maxage'), value: constant('30') },
    { feature: 'audit-log', name: constant('audit-log-maxbackup'), value: constant('10') },
    { feature: 'audit-log', name: constant('audit-log-maxsize'), value: constant('100') },
    { feature: 'audit-log', name: constant('audit-log-compress'), value: constant('true') },
    { feature: 'audit-log', name: constant('audit-policy-file'), value: constant(AUDIT_POLICY) },
    { feature: 'encrypted-secrets', name: constant('encryption-provider-config'), value: constant(ENCRYPTION_CONFIG) },
    /** A changed file takes effect within a minute, without a restart. */
    {
      feature: 'encrypted-secrets',
      name: constant('encryption-provider-config-automatic-reload'),
      value: constant('true'),
    },
    /**
     * CIS 1.2.30: a pod's token is valid for an hour, not for a year. Clients must read it again, as client-go does.
     */
    {
      feature: 'short-lived-tokens',
      name: constant('service-account-extend-token-expiration'),
      value: constant('false'),
    },
    /**
     * CIS 1.2.5: API servers send requests for logs and commands only to kubelets with a certificate of the cluster.
     */
    {
      feature: 'signed-kubelet-certificates',
      name: constant('kubelet-certificate-authority'),
      value: constant('/etc/kubernetes/pki/ca.crt'),
    },
    /** An API server that stops first leaves the proxies and the service `kubernetes`, and serves on meanwhile. */
    { feature: 'quick-api-server-shutdown', name: constant('shutdown-delay-duration'), value: constant('5s') },
    /**
     * It then ends 2 s after its last request. Otherwise, open watches keep it until the kubelet kills it after 30 s.
     */
    { feature: 'quick-api-server-shutdown', name: constant('shutdown-send-retry-after'), value: constant('true') },
  ],
  controllerManager: [
    /**
     * How long a node may be silent before its pods leave the services. The default of Kubernetes is 50 s, for kubelets
     * that notice a dead API server only after 45 s. Here, each node's proxy closes such connections within 3 s. A new
     * controller manager takes over 15 s after the old one died, and starts counting again.
     * With 50 s, requests would go to a dead CoreDNS for 70 s.
     */
    { name: constant('node-monitor-grace-period'), value: constant('30s') },
    NO_PROFILING,
  ],
  scheduler: [NO_PROFILING],
  etcd: [],
};

const isAmong = ({ feature }: DefaultFlag, features: Features): boolean =>
  feature === undefined || features.has(feature);

type Flags = Pick<ClusterWide, 'args' | 'network' | 'podSecurity' | 'files' | 'companyCa'>;

/** kubeadm checks only this form of the flag against the pod range. */
export const NODE_MASK_FLAG = constant('node-cidr-mask-size-ipv4');
export const NODE_IPV6_MASK_FLAG = constant('node-cidr-mask-size-ipv6');

function nodeMasks({ nodePodPrefix, ipv6 }: ClusterWide['network']): readonly SharedArg[] {
  return [
    ...(nodePodPrefix === undefined ? [] : [{ name: NODE_MASK_FLAG, value: text`${nodePodPrefix}` }]),
    ...(ipv6?.nodePodPrefix === undefined ? [] : [{ name: NODE_IPV6_MASK_FLAG, value: text`${ipv6.nodePodPrefix}` }]),
  ];
}

const ROOT_CA: SharedArg = { name: constant('root-ca-file'), value: constant(CA_CHAIN) };
const ADMISSION: SharedArg = { name: constant('admission-control-config-file'), value: constant(ADMISSION_CONFIG) };

/**
 * The flags of a component in clusters with these features. Defaults that the file does not set come first, then the
 * flags of the file. kubeadm passes on every flag, even repeated ones.
 */
export function flagsWithDefaults(
  component: ControlPlaneComponent,
  wide: Flags,
  features: Features,
): readonly SharedArg[] {
  const { args, network, files = [] } = wide;
  const ofFiles = files.flatMap(({ key, path, component: reader }) =>
    key === undefined || reader !== component ? [] : [{ name: constant(FILE_FLAGS[key].flag), value: path }],
  );
  const own: readonly SharedArg[] = [...ofFiles, ...args[component]];
  const isWanted = (flag: DefaultFlag): boolean =>
    flag.feature === 'audit-log' ? hasAuditLog(wide, features) : isAmong(flag, features);
  const given = DEFAULT_FLAGS[component].filter((flag) => isWanted(flag) && !own.some((arg) => arg.name === flag.name));
  const admission = component === 'apiServer' && podSecurityOf(wide, features) !== undefined ? [ADMISSION] : [];
  const mask = component === 'controllerManager' ? nodeMasks(network) : [];
  const chain = component === 'controllerManager' && wide.companyCa !== undefined ? [ROOT_CA] : [];
  return [...given.map(({ name, value }) => ({ name, value })), ...admission, ...mask, ...chain, ...own];
}

/**
 * The features of the newest version of the defaults of which a cluster has all flags.
 * It identifies clusters without a record.
 */
export function featuresOfFlags(
  held: Readonly<Partial<Record<ControlPlaneComponent, readonly ComponentArg<string>[]>>>,
): Features {
  const hasAll = (features: Features): boolean =>
    controlPlaneComponents.every((component) =>
      DEFAULT_FLAGS[component].every(
        (flag) => !isAmong(flag, features) || held[component]?.some((arg) => arg.name === flag.name) === true,
      ),
    );
  const features = defaultsVersions.map(featuresOfVersion).find(hasAll) ?? NO_FEATURES;
  // An older cluster has all the other flags too, and this default would reject its pods.
  const hasLevel = held.apiServer?.some(({ name, value }) => name === ADMISSION.name && value === ADMISSION.value);
  return hasLevel === true ? features : without(features, new Set(['pod-security']));
}
