import { AppError } from '../../errors/app-error.ts';
import type { FetchOptions } from './http/transfer.ts';

/** A server that has the images of a registry. */
export interface Endpoint extends Pick<FetchOptions, 'ca' | 'isUnverified'> {
  /** The root of its API, with `/v2`. */
  readonly api: string;
  readonly isMirror: boolean;
  /** The registry that it mirrors. containerd tells that to mirrors, and some need it. */
  readonly namespace?: string;
  /** `USER:PASSWORD`. */
  readonly login?: string | undefined;
}

/** Where upstream projects publish, without a trailing slash. A mirror has the same paths. */
export interface UpstreamSites {
  readonly kubernetes: string;
  readonly github: string;
  /** URL of a registry, by the host in an image's name. */
  readonly registry: (host: string) => string;
  /** Where to get Sigstore's keys. They are signed, so any site is safe. */
  readonly keys: string;
  /** For a mirror, the publishers' own sites. If they answer, digests come from them. */
  readonly mirrorOf?: UpstreamSites;
  /** The cluster file says that the publishers are unreachable. So they are never asked about what a mirror sends. */
  readonly isClosed?: boolean;
  /** For the mirror of files. */
  readonly access?: Pick<Endpoint, 'ca' | 'login'>;
  /** The servers for a registry, in the order of the attempts. Default: only `registry`. */
  readonly endpoints?: (registry: string) => readonly Endpoint[];
}

const registryOf = (imageName: string): string => imageName.slice(0, imageName.indexOf('/'));

export function endpointsOf(
  { endpoints, registry, mirrorOf, access }: UpstreamSites,
  image: string,
): readonly Endpoint[] {
  const host = registryOf(image);
  return endpoints?.(host) ?? [{ api: `${registry(host)}/v2`, isMirror: mirrorOf !== undefined, ...access }];
}

/** The publisher's registry, if it is to be asked for the digest of a mirror's image. */
export function publisherEndpoint(sites: UpstreamSites, image: string): Endpoint | undefined {
  const endpoints = endpointsOf(sites, image);
  if (sites.isClosed === true || !endpoints.some(({ isMirror }) => isMirror)) return undefined;
  return endpoints.find(({ isMirror }) => !isMirror) ?? endpointsOf(sites.mirrorOf ?? publicSites, image)[0];
}

export const basicLogin = (login: string): string => `Basic ${Buffer.from(login).toString('base64')}`;

/** The options for files at these sites. */
export function askingAt<T extends FetchOptions>({ access: { ca, login } = {} }: UpstreamSites, asking: T): T {
  return { ...asking, ca, ...(login !== undefined && { headers: { authorization: basicLogin(login) } }) };
}

/** A mirror of the published files. Its first folders are named after upstream's hosts. */
export function mirrorSites(base: string): UpstreamSites {
  const root = base.replace(/\/+$/, '');
  return {
    kubernetes: `${root}/dl.k8s.io`,
    github: `${root}/github.com`,
    registry: (host) => `${root}/${host}`,
    keys: `${root}/${KEYS_HOST}`,
    mirrorOf: publicSites,
  };
}

/** Docker's registry has another host name than its images. */
const REGISTRY_HOSTS: Readonly<Record<string, string>> = { 'docker.io': 'registry-1.docker.io' };
export const HELM_HOST = 'get.helm.sh';
const KEYS_HOST = 'tuf-repo-cdn.sigstore.dev';

export const publicSites: UpstreamSites = {
  kubernetes: 'https://dl.k8s.io',
  github: 'https://github.com',
  registry: (host) => `https://${REGISTRY_HOSTS[host] ?? host}`,
  keys: `https://${KEYS_HOST}`,
};

/** Translates a publisher's URL to the URL on these sites. */
export function addressAt({ kubernetes, github, registry }: UpstreamSites, published: string): string {
  if (published.startsWith(`https://${HELM_HOST}/`))
    return `${registry(HELM_HOST)}${published.slice(`https://${HELM_HOST}`.length)}`;
  const [site, path] = published.startsWith(`${publicSites.kubernetes}/`)
    ? [kubernetes, published.slice(publicSites.kubernetes.length)]
    : [github, published.slice(publicSites.github.length)];
  return `${site}${path}`;
}

const MIRROR = 'KUBEWRIGHT_UPSTREAM_MIRROR';

/** The mirror in $KUBEWRIGHT_UPSTREAM_MIRROR, or undefined if it is not set. Throws `usage`. */
export function mirrorHere(env: NodeJS.ProcessEnv = process.env): string | undefined {
  const mirror = env[MIRROR] ?? '';
  if (mirror === '' || /^https?:\/\/[^\s@/?#]+(\/[\w.~/-]*)?$/.test(mirror)) return mirror || undefined;
  throw new AppError('usage', `${MIRROR} is not the URL of a mirror`, {
    hint: 'write https://HOST or https://HOST/PATH. Below it, the mirror has dl.k8s.io, github.com and the registries',
  });
}

/** The sites from which this machine downloads published files. Throws `usage`. */
export function sitesHere(env: NodeJS.ProcessEnv = process.env): UpstreamSites {
  const mirror = mirrorHere(env);
  return mirror === undefined ? publicSites : mirrorSites(mirror);
}
