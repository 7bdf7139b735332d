import { parse } from 'yaml';
import { AppError } from '../../errors/app-error.ts';
import { certificateDigests, compareVotes, type AuthorityVote } from '../../facts/decisions/authority-votes.ts';
import { ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { CA_CHAIN, issuersOf } from '../../model/ca-chain.ts';
import { API_SERVER_PORT, type Cluster, type ClusterNode } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { splitWords } from '../../rules/evidence/control-plane-doubts.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { adviceOf } from '../look/unseen-fact.ts';

const TIMEOUT_MS = 20_000;

export interface KubeconfigRequest {
  readonly cluster: Cluster;
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  /** Use the address of a control plane, although the cluster has one for people. */
  readonly isDirect?: boolean | undefined;
}

/** A cluster as a kubeconfig lists it. */
export interface ClusterEntry {
  readonly name: string;
  /**
   * It has `tls-server-name` if `server` is one control plane, and `extensions` otherwise.
   * Both contain the name of the cluster's endpoint.
   */
  readonly cluster: Readonly<Record<'server' | 'certificate-authority-data', string>> & {
    readonly 'tls-server-name'?: string;
    readonly extensions?: readonly { readonly name: string; readonly extension: { readonly endpoint: string } }[];
  };
}

/** Where the API is, and its CA. It has no login. */
export interface WayToApi {
  /** The control plane that has answered. */
  readonly node: string;
  /** Where the way leads, for people: the address of the cluster, or the name of that control plane. */
  readonly through: string;
  readonly entries: ClusterEntry;
}

/** The fields of kubeadm's admin.conf that kubewright reads. */
interface Kubeconfig {
  readonly clusters?: readonly { readonly cluster?: { readonly 'certificate-authority-data'?: string } }[];
}

/**
 * The way to the API from outside the cluster: the external name, else the virtual address, else that of a healthy
 * control plane.
 * Throws `cluster-unreachable`, or `refused` if the control planes have different CAs without a majority.
 */
export async function findApi({ cluster, fleet, signal, isDirect = false }: KubeconfigRequest): Promise<WayToApi> {
  const shared = isDirect ? undefined : sharedAddressOf(cluster);
  const candidates = cluster.nodes.filter(({ role }) => role === 'control-plane');
  const enough = new AbortController();
  const each = AbortSignal.any([signal, enough.signal]);
  try {
    const found = await firstAgreed(
      candidates.map((node) => wayThrough(node, { cluster, shared }, fleet.get(toHostId(node.name)), each)),
    );
    if (shared === undefined || found.isCertified) return withChain(found);
    throw new AppError(
      'refused',
      `the certificate of the API server on ${found.node} does not contain ${shared.host} yet`,
      {
        hint: 'run kubewright apply. With --direct, the kubeconfig has the address of a control plane',
      },
    );
  } catch (error) {
    if (signal.aborted)
      throw new AppError('interrupted', 'interrupted while looking for a healthy control plane', { retry: 'safe' });
    if (error instanceof AggregateError) noneHealthy(candidates, error);
    throw error;
  } finally {
    enough.abort();
  }
}

/** The same API at another address, which is in no certificate. `place` is `HOST:PORT`. */
export function atPlace({ node, entries }: WayToApi, place: string, { wide }: Cluster): WayToApi {
  const cluster = {
    server: `https://${place}`,
    'tls-server-name': wide.endpoint.host,
    'certificate-authority-data': entries.cluster['certificate-authority-data'],
  };
  return { node, through: place, entries: { ...entries, cluster } };
}

interface SharedAddress {
  readonly host: string;
  readonly port: number;
}

function sharedAddressOf({ wide: { external, virtualAddress } }: Cluster): SharedAddress | undefined {
  return external ?? (virtualAddress === undefined ? undefined : { host: virtualAddress, port: API_SERVER_PORT });
}

const ownServerOf = ({ name, address }: ClusterNode): string => `https://${address.openFor(name)}:${API_SERVER_PORT}`;

/**
 * Throws `cluster-unreachable` if no control plane is healthy.
 * Passes on defects, and errors about programs that the workstation lacks.
 */
function noneHealthy(candidates: readonly ClusterNode[], { errors }: AggregateError): never {
  const causes: readonly unknown[] = errors;
  const defect = causes.find(
    (cause): cause is Error =>
      cause instanceof Error && (!(cause instanceof AppError) || cause.code === 'program-missing'),
  );
  if (defect !== undefined) throw defect;
  const words = `no API server is ready on the control planes ${candidates.map(({ name }) => name).join(', ')}`;
  throw new AppError('cluster-unreachable', words, {
    retry: 'safe',
    details: causes.flatMap((cause) => linesAbout(cause as AppError)),
  });
}

/** OpenSSL needs the issuers of an intermediate. `admin.conf` lacks them, because joining nodes get its CA. */
function withChain({ node, through, entries, chain }: WayToApi & { readonly chain: string }): WayToApi {
  const key = 'certificate-authority-data';
  const cas = Buffer.from(entries.cluster[key], 'base64').toString('utf8');
  const issuers = issuersOf(cas, chain);
  if (issuers === '') return { node, through, entries };
  const data = Buffer.from(`${cas.trimEnd()}\n${issuers}`).toString('base64');
  return { node, through, entries: { ...entries, cluster: { ...entries.cluster, [key]: data } } };
}

/** Lines about one of several control planes. */
function linesAbout(error: AppError): readonly string[] {
  const advice = error.code === 'host-unreachable' || error.code === 'sudo-refused' ? adviceOf(error) : [];
  return [error.message, ...advice.map((line) => `  ${line}`)];
}

interface Target {
  readonly cluster: Cluster;
  readonly shared: SharedAddress | undefined;
}

/** Ends the answer if the API server has the address for people in its certificate. */
const CERTIFIED = '# certified';
/** Starts a line with `CA_CHAIN` in base64. */
const CHAIN = '# chain ';

async function wayThrough(
  node: ClusterNode,
  { cluster, shared }: Target,
  host: Host | undefined,
  signal: AbortSignal,
): Promise<WayToApi & { readonly isCertified: boolean; readonly chain: string }> {
  if (host === undefined) throw new AppError('cluster-unreachable', `${node.name} is unreachable`);
  const server = ownServerOf(node);
  const endpoint = cluster.wide.endpoint.host;
  const found = await askNode(host, adminConfQuestion(server, endpoint, shared?.host), signal);
  if (found === undefined)
    throw new AppError('cluster-unreachable', `the API server of ${node.name} is not ready at ${server}`, {
      retry: 'safe',
    });
  const place = shared && `${shared.host.includes(':') ? `[${shared.host}]` : shared.host}:${shared.port}`;
  // A load balancer may choose its servers by the name that the client asks for.
  const reach =
    place === undefined
      ? { server, 'tls-server-name': endpoint }
      : { server: `https://${place}`, extensions: [{ name: 'kubewright', extension: { endpoint } }] };
  const cas = casIn(found.text, node.name);
  return {
    node: node.name,
    through: place ?? node.name,
    entries: { name: cluster.wide.name, cluster: { ...reach, 'certificate-authority-data': cas } },
    isCertified: found.isCertified,
    chain: found.chain,
  };
}

interface AdminConf {
  readonly text: string;
  readonly isCertified: boolean;
  readonly chain: string;
}

/** Undefined if the API server is not ready. */
function parseAdminConf(text: string): AdminConf | undefined {
  if (text.trim() === '') return undefined;
  const chain = Buffer.from(new RegExp(`^${CHAIN}(\\S*)`, 'm').exec(text)?.[1] ?? '', 'base64').toString('utf8');
  return { text, isCertified: text.trimEnd().endsWith(CERTIFIED), chain };
}

const adminConfQuestion = (server: string, endpoint: string, shared?: string): Question<AdminConf | undefined> => ({
  id: 'admin-conf',
  script: adminConfScript(server, endpoint, shared),
  parse: parseAdminConf,
  timeoutMs: TIMEOUT_MS,
});

/** Prints admin.conf without its key, if the API server answers at exactly this address. */
export function adminConfScript(server: string, endpointHost: string, sharedHost: string | undefined): string {
  const check = (name: string): string =>
    kubectl('--server', server, '--tls-server-name', name, timeFlag('--request-timeout', 5), 'get', '--raw', '/readyz');
  const certified =
    sharedHost === undefined
      ? ''
      : ` if ${check(sharedHost)} >/dev/null 2>&1; then printf '\\n%s\\n' ${quote(CERTIFIED)}; fi;`;
  return `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH
if [ -f ${quote(ADMIN_CONF)} ] && ${check(endpointHost)} >/dev/null 2>&1; then
  sed '/^ *client-key-data:/d' ${quote(ADMIN_CONF)}
  [ ! -f ${CA_CHAIN} ] || printf '\\n${CHAIN}%s\\n' "$(base64 -w0 < ${CA_CHAIN})";${certified} fi`;
}

/**
 * Treats text that cannot be parsed as empty. The parser's error would show text around the problem,
 * which may contain keys.
 */
function parseKubeconfig(text: string): Kubeconfig {
  try {
    return (parse(text) as Kubeconfig | null) ?? {};
  } catch {
    return {};
  }
}

/** The CAs in admin.conf, in base64. */
function casIn(adminConf: string, node: string): string {
  const cas: unknown = parseKubeconfig(adminConf).clusters?.[0]?.cluster?.['certificate-authority-data'];
  if (typeof cas === 'string') return cas;
  throw new AppError('cluster-unreachable', `${ADMIN_CONF} on ${node} lacks the CA`, {
    hint: 'compare the file with that of another control plane',
  });
}

/** The answer of a control plane: its name, and the CA in base64. */
interface Answer {
  readonly node: string;
  readonly entries: { readonly cluster: Readonly<Record<'certificate-authority-data', string>> };
}

/**
 * The first answer whose CA more than half of the control planes have. If there is none, the CA of most answers
 * decides after all have answered. Throws `refused` if the answers are tied, and an `AggregateError` if none came.
 */
function firstAgreed<A extends Answer>(asked: readonly Promise<A>[]): Promise<A> {
  const answers: A[] = [];
  return new Promise((resolve, reject) => {
    const heard = asked.map(async (each) => {
      answers.push(await each);
      const [found, ...others] = agreedAmong(answers);
      if (found !== undefined && others.length + 1 > asked.length / 2) resolve(found);
    });
    const decide = async (): Promise<A> => {
      await Promise.allSettled(heard);
      const [found] = agreedAmong(answers);
      if (found === undefined && answers.length > 0) throw disagreement(answers);
      return found ?? Promise.any(asked);
    };
    decide().then(resolve, reject);
  });
}

function votesOf(answers: readonly Answer[]): readonly AuthorityVote[] {
  return answers.map(({ node, entries }) => {
    const data = entries.cluster['certificate-authority-data'];
    const digests = certificateDigests(Buffer.from(data, 'base64').toString('utf8'));
    return { name: node, certificates: digests.size === 0 ? new Set([data]) : digests };
  });
}

function agreedAmong<A extends Answer>(answers: readonly A[]): readonly A[] {
  const { agreed } = compareVotes(votesOf(answers));
  return answers.filter(({ node }) => agreed.includes(node));
}

function disagreement(answers: readonly Answer[]): AppError {
  return new AppError('refused', splitWords(compareVotes(votesOf(answers)).split), {
    hint: 'compare the CA with that of a worker, and find out who changed the one that differs',
  });
}
