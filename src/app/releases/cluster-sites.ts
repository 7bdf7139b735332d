import {
  mirrorHere,
  mirrorSites,
  publicSites,
  type Endpoint,
  type UpstreamSites,
} from '../../artifacts/upstream/sites.ts';
import type { Cluster, Registry } from '../../model/cluster.ts';
import { readableSecrets } from '../files/operator-secrets.ts';

export type MirroredCluster = Pick<Cluster, 'logins' | 'mirrors'> & {
  readonly wide: Pick<Cluster['wide'], 'registries'>;
};

/**
 * The sites of a cluster file. The mirror in the environment belongs to this workstation, and replaces their addresses.
 * Throws `usage`.
 */
export function clusterSites(cluster: MirroredCluster, env: NodeJS.ProcessEnv = process.env): UpstreamSites {
  const here = mirrorHere(env);
  const isClosed = cluster.mirrors !== undefined;
  const files = here ?? cluster.mirrors?.files;
  const sites = { ...(files === undefined ? publicSites : mirrorSites(files)), isClosed };
  const access = isClosed && files !== undefined ? { access: accessTo(new URL(files).host, cluster) } : {};
  if (here !== undefined) return { ...sites, ...access };
  const known = new Map(
    cluster.wide.registries.map((registry) => [registry.name as string, endpointsOf(registry, cluster)]),
  );
  return { ...sites, ...access, endpoints: (name) => known.get(name) ?? [ownEndpoint(name, cluster)] };
}

/** The order and the paths are those of the registry's `hosts.toml`. */
function endpointsOf(registry: Registry, cluster: MirroredCluster): readonly Endpoint[] {
  const { name, mirrors, unverifiedMirrors = [], server } = registry;
  const own = ownEndpoint(name, cluster);
  const endpointAt = (url: string, api: string): Endpoint => {
    const isUnverified = unverifiedMirrors.some((mirror) => mirror === url);
    if (api === own.api && !isUnverified) return own;
    return { api, isMirror: true, namespace: name, ...accessTo(new URL(url).host, cluster), isUnverified };
  };
  const listed = [
    ...mirrors.map((url) => endpointAt(url, new URL(url).pathname === '/' ? withV2(url) : url.replace(/\/+$/, ''))),
    ...(server === undefined ? [] : [endpointAt(server, withV2(server))]),
  ];
  // Without a mirror in spec.distribution, these may be mirrors that only the nodes reach.
  return listed.length > 0 && cluster.mirrors !== undefined ? listed : [...new Set([...listed, own])];
}

const withV2 = (url: string): string => url.replace(/(\/v2)?\/*$/, '/v2');

function ownEndpoint(name: string, cluster: MirroredCluster): Endpoint {
  return { api: `${publicSites.registry(name)}/v2`, isMirror: false, ...accessTo(name, cluster) };
}

/** Only the entry of this very host counts. Public images need no login, so a missing password is no error here. */
export function accessTo(host: string, { wide, logins }: MirroredCluster): Pick<Endpoint, 'ca' | 'login'> {
  const login = logins.get(host);
  const [password] = readableSecrets(login === undefined ? [] : [login.password]);
  return {
    ca: wide.registries.find(({ name }) => name === host)?.ca,
    login: password && `${login?.username}:${password}`,
  };
}
