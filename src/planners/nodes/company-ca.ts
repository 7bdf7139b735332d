import type { Action } from '../../actions/action.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import {
  CA_CHAIN,
  chainFrom,
  isIntermediate,
  isRoot,
  isSame,
  issuersOf,
  nameOf,
  readCertificates,
  pemOf,
  withIssuers,
} from '../../model/ca-chain.ts';
import type { Cluster, ClusterWide, NodeContext } from '../../model/cluster.ts';
import { slotId, type Planned, type Slot } from '../../plan/plan.ts';
import { goal } from '../board/step-types.ts';
import type { Unsupported } from '../changes/change.ts';
import { API_PROXY_CA } from '../files/api-proxy.ts';
import { fileOfNode } from '../machine/file-of-node.ts';
import { isControlPlane, type Planning } from '../planning/planning.ts';

export const CA_FIELD = 'spec.controlPlane.ca';

/** The values of both come with the run. */
export const COMPANY_CA_SLOTS = {
  key: { slot: slotId('company-ca/key'), type: 'text', secret: true, shown: `key of ${CA_FIELD}` },
  certificate: { slot: slotId('company-ca/certificate'), type: 'text', secret: false, shown: CA_FIELD },
} as const satisfies Record<string, Slot<'text'>>;

interface Observed {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
}

/** The texts of a file on the control planes that answer. It adds nothing to the basis of a plan. */
function textsOnControlPlanes({ cluster, snapshot }: Observed, path: string): readonly string[] {
  return cluster.nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name);
    const file = role === 'control-plane' && host.state === 'known' ? host.value.files[path] : undefined;
    return file?.type === 'file' ? (file.text ?? []) : [];
  });
}

export const textOnControlPlanes = (observed: Observed, path: string): string =>
  [...new Set(textsOnControlPlanes(observed, path))].join('\n');

/** Where issuers are looked up. During a rotation, the file has only those of one of the two CAs. */
export const knownIssuers = (observed: Observed): string =>
  (observed.cluster.wide.companyCa?.chain ?? '') + textOnControlPlanes(observed, API_PROXY_CA);

/** `Planning.chain`. `ca`: that of the running cluster. */
export function chainOf(observed: Observed, ca: string | undefined): string | undefined {
  const { companyCa } = observed.cluster.wide;
  if (companyCa === undefined) return undefined;
  return ca === undefined ? companyCa.chain : withIssuers(ca, knownIssuers(observed));
}

/** `Planning.chain` for a repair, in which any control plane may have lost its CA. */
export function repairedChain(observed: Observed): string | undefined {
  const pool = knownIssuers(observed);
  const ca = textsOnControlPlanes(observed, CLUSTER_CA).find((text) => issuersOf(text, pool) !== '');
  return chainOf(observed, ca);
}

/** While `rotate ca` goes back to a self-signed CA, the file has no intermediate, but pods still need its chain. */
export function withRemainingCa(observed: Observed): Cluster {
  const { cluster, snapshot } = observed;
  if (cluster.wide.companyCa !== undefined || snapshot.cluster.state !== 'known') return cluster;
  const remains = issuersOf(textOnControlPlanes(observed, CLUSTER_CA), knownIssuers(observed)) !== '';
  return remains ? { ...cluster, wide: { ...cluster.wide, companyCa: {} } } : cluster;
}

/** How the CAs in `ca.crt` contradict the file. There are two during a rotation, and the file may have either. */
export function whyOtherCa({ companyCa }: ClusterWide, held: string): string | undefined {
  const cas = readCertificates(held);
  const [found] = cas;
  const [wanted] = readCertificates(companyCa?.chain ?? '');
  if (found === undefined) return undefined;
  if (companyCa === undefined)
    return cas.every(isIntermediate)
      ? `the file has none, the cluster has the intermediate ${nameOf(found)}`
      : undefined;
  if (wanted === undefined || cas.some((ca) => isSame(ca, wanted))) return undefined;
  const other = found.subject === wanted.subject ? 'another certificate of that name' : nameOf(found);
  return `the file has ${nameOf(wanted)}, the cluster has ${other}`;
}

/** The controller manager reads the chain only when it starts, and programs in pods may do so too. */
function whyOtherIssuers(observed: Observed): string | undefined {
  const { chain = '' } = observed.cluster.wide.companyCa ?? {};
  const [wanted] = readCertificates(chain);
  if (wanted === undefined) return undefined;
  const held = textsOnControlPlanes(observed, API_PROXY_CA)
    .map((text) => chainFrom(wanted, readCertificates(text)))
    .filter((each) => each.some(isRoot));
  return held.length === 0 || held.some((each) => pemOf(each) === chain)
    ? undefined
    : `the file has other issuers for ${nameOf(wanted)} than the cluster`;
}

/** `apply` never changes the CA of a running cluster. */
export function refusedCa(observed: Observed): readonly Unsupported[] {
  const held = textOnControlPlanes(observed, CLUSTER_CA);
  const why = whyOtherCa(observed.cluster.wide, held) ?? whyOtherIssuers(observed);
  return why === undefined
    ? []
    : [{ about: { key: CA_FIELD }, why: `${why}. Only kubewright rotate ca replaces the CA` }];
}

/** A control plane needs the file before its controller manager starts. `kubeadm reset` deletes it. */
export function chainActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { chain: text } = planning;
  if (text === undefined || !isControlPlane(context)) return [];
  return [goal(fileOfNode(planning, context, { path: CA_CHAIN, mode: '644', text }))];
}

/** Follows the change of a command. */
export function unusedChain(found: readonly string[], wanted: readonly string[]): readonly Planned<Action>[] {
  const flag = `--root-ca-file=${CA_CHAIN}`;
  if (!found.includes(flag) || wanted.includes(flag)) return [];
  return [goal({ kind: 'absent', path: CA_CHAIN, because: 'the CA is self-signed', secret: false })];
}
