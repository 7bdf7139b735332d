import { constants } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { stringify } from 'yaml';
import { AppError } from '../../errors/app-error.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { daysOfPeriod } from '../../model/certificates.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { keepOutOfGit } from '../files/keep-out-of-git.ts';
import { notWritten } from '../files/not-written.ts';
import { writeWhole } from '../files/write-whole.ts';
import type { ClusterEntry, KubeconfigRequest, WayToApi } from './find-api.ts';
import { issueLogin, type IssuedLogin, type LoginWish } from './issue-login.ts';

const DAY_SECONDS = 86_400;
const PRIVATE_MODE = 0o600;

export interface IssuedKubeconfig extends WayToApi {
  readonly entries: KubeconfigEntries;
  /** The kubeconfig, with the key of its login. */
  readonly text: string;
  readonly expires: Date;
}

/** The three entries of one cluster. The context has the cluster's name. */
export interface KubeconfigEntries extends ClusterEntry {
  /** The login is not the administrator's. */
  readonly isIssued?: true;
  readonly user: Readonly<Record<'client-certificate-data' | 'client-key-data', string>>;
}

/** The names in kubeadm's admin.conf, so that audit policies and the exemptions of webhooks apply as they do to it. */
const administratorOf = ({ wide }: Cluster): LoginWish => ({
  user: 'kubernetes-admin',
  groups: ['kubeadm:cluster-admins'],
  seconds: daysOfPeriod(wide.validityPeriod) * DAY_SECONDS,
});

/** A kubeconfig with a new key, for a user or else for the administrator. Throws `remote-failed`. */
export async function withLogin(
  way: WayToApi,
  wish: LoginWish | undefined,
  request: KubeconfigRequest,
): Promise<IssuedKubeconfig> {
  const { certificate, key, expires } = await firstLogin(way, wish ?? administratorOf(request.cluster), request);
  const user = {
    'client-certificate-data': Buffer.from(certificate).toString('base64'),
    'client-key-data': Buffer.from(key).toString('base64'),
  };
  const ofUser = wish && ({ name: `${wish.user}@${way.entries.name}`, isIssued: true } as const);
  const entries = { ...way.entries, ...ofUser, user };
  return { node: way.node, through: way.through, entries, text: kubeconfigOf(entries), expires };
}

/** An API server works without the key of the CA, so the control plane that has answered may be unable to sign. */
async function firstLogin(
  { node, entries }: WayToApi,
  wish: LoginWish,
  { cluster, fleet, signal }: KubeconfigRequest,
): Promise<IssuedLogin> {
  const cas = Buffer.from(entries.cluster['certificate-authority-data'], 'base64').toString('utf8');
  const details: string[] = [];
  for (const hostId of new Set([toHostId(node), ...controlPlaneIds(cluster.nodes)])) {
    const host = fleet.get(hostId);
    try {
      if (host !== undefined) return await issueLogin(host, cas, wish, signal);
    } catch (error) {
      if (signal.aborted || !(error instanceof AppError)) throw error;
      details.push(`${hostId}: ${error.message}`);
    }
  }
  throw new AppError('remote-failed', `no control plane has signed a client certificate for ${wish.user}`, {
    details,
    hint: 'check the cluster with kubewright verify',
    retry: 'safe',
  });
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

/** Writes a kubeconfig atomically. Only its owner can read it, and Git ignores it. Throws `local-file` or `refused`. */
export async function writeKubeconfig(path: string, text: string, clusterFile?: string): Promise<void> {
  try {
    await keepOutOfGit(path, clusterFile);
    await writeWhole(path, text, { mode: PRIVATE_MODE, replace: true });
  } catch (cause) {
    throw cause instanceof AppError ? cause : notWritten('the kubeconfig', path, cause);
  }
}
