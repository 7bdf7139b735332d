import { clusterScoped } from '../model/cluster-scoped.ts';
import type { Registry } from '../model/cluster.ts';
import { PUBLIC_REGISTRIES } from '../model/image-name.ts';
import type { RegistryLogin, SecretSource } from '../model/secret-source.ts';
import { compareStrings } from '../util/canonical-json.ts';
import type { RegistryEntry, SecretEntry } from './schema.ts';
import { certificatesIn } from '../model/pem.ts';

type Entries = Readonly<Record<string, RegistryEntry>>;

/**
 * Adds `spec.distribution.imageMirror` to the registries. containerd's `_default` cannot put a registry's name into a
 * path, so each registry needs its own entry. An entry with a login or a CA is private, and the mirror must not
 * answer for it.
 */
export function withImageMirror(entries: Entries, imageMirror: string | undefined): Entries {
  if (imageMirror === undefined) return entries;
  const { origin, host, pathname } = new URL(imageMirror);
  const path = pathname.replace(/\/+$/, '');
  const api = path.split('/').includes('v2') ? `${origin}${path}` : `${origin}/v2${path}`;
  const mirrored = [...new Set([...PUBLIC_REGISTRIES, ...Object.keys(entries)])].flatMap((name) => {
    const entry: RegistryEntry = entries[name] ?? { mirrors: [] };
    const isPrivate = !PUBLIC_REGISTRIES.includes(name) && (entry.credentials ?? entry.ca) !== undefined;
    const hasOwn = entry.mirrors.length > 0 || entry.server !== undefined;
    const mirrors = [`${api}/${name}`];
    return isPrivate || hasOwn || name === host ? [] : [[name, { ...entry, mirrors }] as const];
  });
  return { ...entries, ...Object.fromEntries(mirrored) };
}

/** Registries for the runtime of every node, sorted by name. */
export function resolveRegistries(entries: Entries): readonly Registry[] {
  return Object.entries(entries)
    .sort(([a], [b]) => compareStrings(a, b))
    .map(([name, { mirrors, unverifiedMirrors, server, credentials, ca }]) => ({
      name: clusterScoped(name),
      mirrors: mirrors.map((mirror) => clusterScoped(mirror)),
      ...(unverifiedMirrors && { unverifiedMirrors: unverifiedMirrors.map((mirror) => clusterScoped(mirror)) }),
      ...(server !== undefined && { server: clusterScoped(server) }),
      hasLogin: credentials !== undefined,
      ...(ca !== undefined && { ca: clusterScoped(certificatesIn(ca) ?? '') }),
    }));
}

/** Logins by name of the registry, with absolute paths. The file must be valid. */
export function resolveLogins(
  entries: Entries,
  absolute: (path: string) => string,
): ReadonlyMap<string, RegistryLogin> {
  return new Map(
    Object.entries(entries).flatMap(([name, { credentials }]) =>
      credentials === undefined
        ? []
        : [[name, { username: credentials.username, password: sourceOf(credentials.password, absolute) }] as const],
    ),
  );
}

/** Where kubewright finds a secret. The file must be valid. */
export function sourceOf({ fromFile, fromEnv }: SecretEntry, absolute: (path: string) => string): SecretSource {
  if (fromFile !== undefined) return { from: 'file', path: absolute(fromFile) };
  if (fromEnv !== undefined) return { from: 'environment', variable: fromEnv };
  throw new Error('a secret is named nowhere, and the file was taken for valid');
}
