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
