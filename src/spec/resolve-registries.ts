import { clusterScoped } from '../model/cluster-scoped.ts';
import type { Registry } from '../model/cluster.ts';
import type { RegistryLogin, SecretSource } from '../model/secret-source.ts';
import { compareStrings } from '../util/canonical-json.ts';
import type { RegistryEntry, SecretEntry } from './schema.ts';
import { certificatesIn } from '../model/pem.ts';

type Entries = Readonly<Record<string, RegistryEntry>>;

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
