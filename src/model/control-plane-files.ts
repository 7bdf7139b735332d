import type { ClusterScoped } from './scope.ts';

/** Folders of control planes that contain only the user's files. Each is mounted into its component. */
export const FILE_FOLDERS = {
  apiServer: '/etc/kubewright/api-server/files',
  scheduler: '/etc/kubewright/scheduler',
} as const;
export type FileReader = keyof typeof FILE_FOLDERS;

/** The keys below `spec.controlPlane.files`, each with the flag that names its file. */
export const FILE_FLAGS = {
  admission: { component: 'apiServer', flag: 'admission-control-config-file' },
  auditPolicy: { component: 'apiServer', flag: 'audit-policy-file' },
  auditWebhook: { component: 'apiServer', flag: 'audit-webhook-config-file' },
  authentication: { component: 'apiServer', flag: 'authentication-config' },
  authorization: { component: 'apiServer', flag: 'authorization-config' },
  oidcCA: { component: 'apiServer', flag: 'oidc-ca-file' },
  scheduler: { component: 'scheduler', flag: 'config' },
  tokenWebhook: { component: 'apiServer', flag: 'authentication-token-webhook-config-file' },
  tracing: { component: 'apiServer', flag: 'tracing-config-file' },
} as const satisfies Record<string, { readonly component: FileReader; readonly flag: string }>;

export type ControlPlaneFileKey = keyof typeof FILE_FLAGS;
export const controlPlaneFileKeys = Object.keys(FILE_FLAGS) as readonly ControlPlaneFileKey[];

/**
 * A file of the user as every control plane has it.
 * Its name contains its digest, so it never changes under a component that runs.
 */
export interface ControlPlaneFile {
  readonly component: FileReader;
  /** Absent if only another file refers to it. */
  readonly key?: ControlPlaneFileKey;
  readonly path: ClusterScoped<string>;
  /** Absent if it may contain a secret. Planners never see such a text. */
  readonly text?: string;
}

/** What only the workstation knows about these files. */
export interface FileSources {
  /** Texts with secrets, by their path on control planes. */
  readonly secrets: ReadonlyMap<string, string>;
  /** The texts as the user wrote them, by their absolute path on the workstation. */
  readonly originals: ReadonlyMap<string, string>;
  /** By the path on control planes. */
  readonly origins: ReadonlyMap<string, FileOrigin>;
}

export interface FileOrigin {
  /** The key that leads to the file, itself or through other files. */
  readonly key: ControlPlaneFileKey;
  /** The path on the workstation. Absent if the text is in the cluster file. */
  readonly source?: string;
}

/** The key of the cluster file that sets a flag. */
export function keyOfFlag(component: string, flag: string): ControlPlaneFileKey | undefined {
  return controlPlaneFileKeys.find((key) => FILE_FLAGS[key].component === component && FILE_FLAGS[key].flag === flag);
}

export const isInFileFolder = (path: string): boolean =>
  Object.values(FILE_FOLDERS).some((folder) => path.startsWith(`${folder}/`));

/** A path or name without its digest and suffix. All versions of a file have the same. */
export const withoutVersion = (path: string): string => path.replace(/(-[0-9a-f]{16})?\.[a-z]+$/, '');

/** Folders that the API server needs for itself, or whose contents it must not be able to change. */
const TAKEN = new RegExp(
  '^/((etc|usr|bin|sbin|lib|lib64|boot|dev|proc|sys|run|root)(/|$)|' +
    'var(/run(/|$)|/lib/(etcd|kube|containerd)|(/lib|/log)?$))',
);

/** The folder of a value of `--audit-log-path`, if it may be mounted into API servers for writing. */
export function auditLogFolder(path: string): string | undefined {
  const folder = /^((\/\w[\w.-]*)+)\/\w[\w.-]*$/.exec(path)?.[1];
  return folder === undefined || TAKEN.test(folder) ? undefined : folder;
}
