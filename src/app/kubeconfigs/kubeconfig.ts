import { constants } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { parse, stringify } from 'yaml';
import { AppError } from '../../errors/app-error.ts';
import { certificateDigests, compareVotes, type AuthorityVote } from '../../facts/decisions/authority-votes.ts';
import { ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { API_SERVER_PORT, type Cluster, type ClusterNode } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { splitWords } from '../../rules/evidence/control-plane-doubts.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { notWritten } from '../files/not-written.ts';
import { writeWhole } from '../files/write-whole.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { adviceOf } from '../look/unseen-fact.ts';
import { issueLogin, type LoginWish } from './issue-login.ts';
import { CA_CHAIN, issuersOf } from '../../model/ca-chain.ts';

const TIMEOUT_MS = 20_000;
const PRIVATE_MODE = 0o600;

export interface KubeconfigRequest {
  readonly cluster: Cluster;
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  /** Use the address of a control plane, although the cluster has one for people. */
  readonly isDirect?: boolean | undefined;
}

export interface AdminKubeconfig {
  /** The control plane that has answered. */
  readonly node: string;
  /** Where the kubeconfig leads, for people: the address of the cluster, or the name of that control plane. */
  readonly through: string;
  /** The kubeconfig, with the key of its login. */
  readonly text: string;
  readonly entries: KubeconfigEntries;
}

/** The three entries of one cluster. The context has the cluster's name. */
export interface KubeconfigEntries {
  readonly name: string;
  /** The login is not the administrator's. */
  readonly isIssued?: true;
  /**
   * It has `tls-server-name` if `server` is one control plane, and `extensions` otherwise.
   * Both contain the name of the cluster's endpoint.
   */
  readonly cluster: Readonly<Record<'server' | 'certificate-authority-data', string>> & {
    readonly 'tls-server-name'?: string;
    readonly extensions?: readonly { readonly name: string; readonly extension: { readonly endpoint: string } }[];
  };
  readonly user: Readonly<Record<'client-certificate-data' | 'client-key-data', string>>;
}

/** The fields of kubeadm's admin.conf that kubewright reads. */
interface Kubeconfig {
  readonly clusters?: readonly { readonly cluster?: { readonly 'certificate-authority-data'?: string } }[];
  readonly users?: readonly {
    readonly user?: { readonly 'client-certificate-data'?: string; readonly 'client-key-data'?: string };
  }[];
}

/**
 * An administrator's kubeconfig that works from outside the cluster. It contains the external name, else the virtual
 * address, else that of a healthy control plane.
 * Throws `cluster-unreachable`, or `refused` if the control planes have different CAs without a majority.
 */
export async function adminKubeconfig({
  cluster,
  fleet,
  signal,
  isDirect = false,
}: KubeconfigRequest): Promise<AdminKubeconfig> {
  const shared = isDirect ? undefined : sharedAddressOf(cluster);
  const candidates = cluster.nodes.filter(({ role }) => role === 'control-plane');
  const enough = new AbortController();
  const each = AbortSignal.any([signal, enough.signal]);
  try {
    const found = await firstAgreed(
      candidates.map((node) => kubeconfigThrough(node, { cluster, shared }, fleet.get(toHostId(node.name)), each)),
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

/** The same cluster with a new login for a user. Throws `remote-failed`. */
export async function withLogin(
  admin: AdminKubeconfig,
  wish: LoginWish,
  { cluster, fleet, signal }: KubeconfigRequest,
): Promise<AdminKubeconfig & { readonly expires: Date }> {
  const [node, host] = [cluster.nodes.find(({ name }) => name === admin.node), fleet.get(toHostId(admin.node))];
  if (node === undefined || host === undefined) throw new Error(`${admin.node} is not in the fleet`);
  const { certificate, key, expires } = await issueLogin(host, ownServerOf(node), wish, signal);
  const user = {
    'client-certificate-data': Buffer.from(certificate).toString('base64'),
    'client-key-data': Buffer.from(key).toString('base64'),
  };
  const entries = { ...admin.entries, name: `${wish.user}@${admin.entries.name}`, isIssued: true, user } as const;
  return { node: admin.node, through: admin.through, entries, text: kubeconfigOf(entries), expires };
}

/** The same login at another address, which is in no certificate. `place` is `HOST:PORT`. */
export function atPlace(admin: AdminKubeconfig, place: string, { wide }: Cluster): AdminKubeconfig {
  const cluster = {
    server: `https://${place}`,
    'tls-server-name': wide.endpoint.host,
    'certificate-authority-data': admin.entries.cluster['certificate-authority-data'],
  };
  const entries = { ...admin.entries, cluster };
  return { node: admin.node, through: place, entries, text: kubeconfigOf(entries) };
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
function withChain({ chain, ...admin }: AdminKubeconfig & { readonly chain: string }): AdminKubeconfig {
  const key = 'certificate-authority-data';
  const cas = Buffer.from(admin.entries.cluster[key], 'base64').toString('utf8');
  const issuers = issuersOf(cas, chain);
  if (issuers === '') return admin;
  const data = Buffer.from(`${cas.trimEnd()}\n${issuers}`).toString('base64');
  const entries = { ...admin.entries, cluster: { ...admin.entries.cluster, [key]: data } };
  return { ...admin, entries, text: kubeconfigOf(entries) };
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

async function kubeconfigThrough(
  node: ClusterNode,
  { cluster, shared }: Target,
  host: Host | undefined,
  signal: AbortSignal,
): Promise<AdminKubeconfig & { readonly isCertified: boolean; readonly chain: string }> {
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
  const entries = entriesOf(found.text, cluster, node.name, reach);
  return {
    node: node.name,
    through: place ?? node.name,
    entries,
    text: kubeconfigOf(entries),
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

/**
 * Prints admin.conf if the API server answers at exactly this address.
 * The content is never in an argument or another file.
 */
export function adminConfScript(server: string, endpointHost: string, sharedHost: string | undefined): string {
  const check = (name: string): string =>
    kubectl('--server', server, '--tls-server-name', name, timeFlag('--request-timeout', 5), 'get', '--raw', '/readyz');
  const certified =
    sharedHost === undefined
      ? ''
      : ` if ${check(sharedHost)} >/dev/null 2>&1; then printf '\\n%s\\n' ${quote(CERTIFIED)}; fi;`;
  return `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH
if [ -f ${quote(ADMIN_CONF)} ] && ${check(endpointHost)} >/dev/null 2>&1; then
  cat ${quote(ADMIN_CONF)}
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

/** The credentials of admin.conf, with the way to the API and the cluster's name. */
function entriesOf(
  adminConf: string,
  cluster: Cluster,
  node: string,
  reach: Omit<KubeconfigEntries['cluster'], 'certificate-authority-data'>,
): KubeconfigEntries {
  const { clusters, users } = parseKubeconfig(adminConf);
  const ca = clusters?.[0]?.cluster?.['certificate-authority-data'];
  const user = users?.[0]?.user;
  const certificate = user?.['client-certificate-data'];
  const key = user?.['client-key-data'];
  if (ca === undefined || certificate === undefined || key === undefined)
    throw new AppError(
      'cluster-unreachable',
      `${ADMIN_CONF} on ${node} lacks the CA or the administrator's certificate`,
      {
        hint: 'compare the file with that of another control plane',
      },
    );
  return {
    name: cluster.wide.name,
    cluster: { ...reach, 'certificate-authority-data': ca },
    user: { 'client-certificate-data': certificate, 'client-key-data': key },
  };
}

/** Name of the user in the entries of a cluster. */
export function userNameOf(name: string, { isIssued }: Pick<KubeconfigEntries, 'isIssued'>): string {
  return isIssued === true ? name : `${name}-admin`;
}

function kubeconfigOf(entries: KubeconfigEntries): string {
  const { name, cluster, user } = entries;
  const userName = userNameOf(name, entries);
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name, cluster }],
      users: [{ name: userName, user }],
      contexts: [{ name, context: { cluster: name, user: userName } }],
      'current-context': name,
    },
    { compat: 'yaml-1.1', lineWidth: 0 },
  );
}

/** Throws `local-file` if no kubeconfig can be written there. Called before any machine is asked. */
export async function checkKubeconfigPath(path: string): Promise<void> {
  try {
    await access(dirname(resolve(path)), constants.W_OK | constants.X_OK);
    const there = await stat(path).catch(() => undefined);
    if (there?.isDirectory() === true) throw new Error('it is a directory');
  } catch (cause) {
    throw notWritten('the kubeconfig', path, cause);
  }
}

/** Writes a kubeconfig atomically. Only its owner can read it. */
export async function writeKubeconfig(path: string, text: string): Promise<void> {
  try {
    await writeWhole(path, text, { mode: PRIVATE_MODE, replace: true });
  } catch (cause) {
    throw notWritten('the kubeconfig', path, cause);
  }
}

/** The answer of a control plane: its name, and the CA in base64. */
interface Answer {
  readonly node: string;
  readonly entries: { readonly cluster: Readonly<Record<'certificate-authority-data', string>> };
}

/**
 * The first kubeconfig whose CA more than half of the control planes have. If there is none, the CA of most answers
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
