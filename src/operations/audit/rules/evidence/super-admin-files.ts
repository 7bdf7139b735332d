import type { AuditFacts } from '../../facts/audit-facts.ts';

const FILE = 'super-admin.conf';

interface Seen {
  readonly facts: AuditFacts;
}

/** Paths of super-admin.conf in the directories that were listed. */
export function superAdminFiles({ facts: { directories } }: Seen): readonly string[] {
  return Object.entries(directories).flatMap(([directory, names]) =>
    names.includes(FILE) ? [`${directory}/${FILE}`] : [],
  );
}

/** Static pods that mount the file. */
export function superAdminMounts({ facts: { manifests } }: Seen): readonly string[] {
  return manifests.flatMap((manifest) =>
    manifest.type === 'pod'
      ? manifest.hostPaths.filter(({ path }) => path.endsWith(`/${FILE}`)).map(({ line }) => `${manifest.path}:${line}`)
      : [],
  );
}
