import type { X509Certificate } from 'node:crypto';
import { newCaFile, type TrustState } from '../../../facts/ca-rotation.ts';
import { CLUSTER_CA, manifestPath } from '../../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { CA_CHAIN, isIntermediate, isSame, issuersOf, nameOf, readCertificates } from '../../../model/ca-chain.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { obstacle, type RotationObstacle } from '../../../planners/encryption/rotation-obstacle.ts';
import { CA_FIELD, knownIssuers, textOnControlPlanes } from '../../../planners/nodes/company-ca.ts';
import { sha256 } from '../../../util/sha256.ts';
import { keyDigestOf, retiredKeys } from '../../../facts/retired-cas.ts';
import type { CaStanding } from './ca-standing.ts';
import type { Exceptions } from './whole-cluster.ts';

/** The field of the actions of a round. Empty if the cluster neither has nor gets a chain. */
export type IssuersIn = (state: Exclude<TrustState, 'old'>) => { readonly issuers?: string };

export interface NextCa {
  readonly issuersIn: IssuersIn;
  /** The cluster gets its first intermediate, or loses it. Only `apply` records that for later joins. */
  readonly needsApply: boolean;
  /** The keys of all retired intermediates, if this rotation retires one. */
  readonly retired?: readonly string[];
}

interface Request extends Pick<Exceptions, 'allowed'> {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
}

type Ca = X509Certificate | undefined;
type Refusal = { readonly obstacle: RotationObstacle };

/** Checks that the CA in the cluster file can follow that of the cluster. Without one, the next CA is self-signed. */
export function nextCa(request: Request, standings: readonly CaStanding[]): NextCa | Refusal {
  const onNodes = (path: string) => readCertificates(textOnControlPlanes(request, path));
  const old = onNodes(CLUSTER_CA).find((each) => sha256(String(each)) === standings[0]?.old);
  const [wanted] = readCertificates(request.cluster.wide.companyCa?.chain ?? '');
  const refusal = standings.some(({ hasNew }) => hasNew)
    ? againstContinuing(onNodes(newCaFile('ca.crt'))[0], wanted)
    : old && againstStarting(request, old, wanted);
  return refusal ?? roundsOf(request, old, wanted);
}

function againstContinuing(begun: Ca, wanted: Ca): Refusal | undefined {
  if (begun === undefined || (wanted === undefined ? !isIntermediate(begun) : isSame(begun, wanted))) return undefined;
  return obstacle(
    `an earlier run started the rotation to ${nameOf(begun)}, and ${CA_FIELD} has changed since`,
    'change it back, and finish that rotation first',
  );
}

function againstStarting({ cluster, allowed = [] }: Request, old: X509Certificate, wanted: Ca): Refusal | undefined {
  const { name } = cluster.wide;
  const write = `write the next intermediate into ${CA_FIELD}`;
  if (wanted === undefined) {
    if (!isIntermediate(old) || allowed.some(({ code, node }) => code === 'self-signed' && node === name))
      return undefined;
    const why = `the cluster's CA is the intermediate ${nameOf(old)}, and the file names no next one`;
    const allow = `self-signed=${name}`;
    return { obstacle: { why, hint: `${write}. For a self-signed CA, add --allow ${allow}`, allow: [allow] } };
  }
  const hint = `${write}. It needs a name and a key of its own`;
  if (isSame(old, wanted)) return obstacle(`the cluster already has ${nameOf(wanted)} as its CA`, hint);
  // Some programs find only one of two CAs with the same name, and so does a rotation that continues.
  if (old.subject === wanted.subject) return obstacle(`the old CA also has the name ${nameOf(wanted)}`, hint);
  if (old.ca && old.publicKey.equals(wanted.publicKey)) return obstacle(`${nameOf(wanted)} has the old key`, hint);
  return undefined;
}

function roundsOf(request: Request, old: Ca, wanted: Ca): NextCa {
  const wasIntermediate = old !== undefined && isIntermediate(old);
  const manifests = textOnControlPlanes(request, manifestPath('kube-controller-manager'));
  if (wanted === undefined && !wasIntermediate && !manifests.includes(CA_CHAIN))
    return { issuersIn: () => ({}), needsApply: false };
  const [before, next] = [String(old ?? ''), String(wanted ?? '')];
  const above = (cas: string): string => issuersOf(cas, knownIssuers(request));
  const issuers = { both: above(before + next), issued: above(next + before), new: above(next) };
  return {
    issuersIn: (state) => ({ issuers: issuers[state] }),
    needsApply: wanted === undefined || !wasIntermediate,
    ...(wasIntermediate && { retired: [...new Set([...retiredKeys(request.snapshot), keyDigestOf(old)])] }),
  };
}
