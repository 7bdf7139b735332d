import { authorityDigests, isShared } from '../../facts/decisions/authority-votes.ts';
import { hostTraces } from '../../facts/join-state.ts';
import { fileKey, ledgerKey } from '../../facts/keys.ts';
import { hasPreflight, isBegun, wasFilled, type LedgerClaim } from '../../facts/ledger/ledger-facts.ts';
import { CLUSTER_CA, KUBERNETES_DIR } from '../../facts/kubernetes-paths.ts';
import type { View } from '../../facts/snapshot.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import type { Reading } from '../../plan/fact.ts';
import { HOSTS_FILE, endpointsIn } from '../files/system.ts';

/**
 * Directories that kubeadm fills. If one had content before kubewright's first change,
 * somebody else had made the machine a node.
 */
const OF_KUBEADM = [KUBERNETES_DIR, '/var/lib/etcd'];

/** Returns why kubewright may not undo anything on the machine. Undefined if it may, or if there is nothing to undo. */
export function whyNotOurs(
  reading: Reading<View>,
  { endpoint, name }: Pick<ClusterWide, 'endpoint' | 'name'>,
): string | undefined {
  const ledger = reading.read(ledgerKey);
  if (ledger.state !== 'known') return undefined;
  if (!isBegun(ledger.value)) return whyMadeByOthers(reading);
  if (!hasPreflight(ledger.value))
    return 'its ledger is from an earlier version of kubewright and lacks the earlier state';
  const ofOthers = whyMadeByOthers(reading);
  if (ofOthers !== undefined) return ofOthers;
  const others = otherClusters(reading, endpoint.host);
  if (others.length > 0) return `it is a machine of another cluster: ${HOSTS_FILE} has ${others.join(', ')}`;
  const { claim } = ledger.value;
  return claim === undefined || claim.cluster === name
    ? undefined
    : `it is a machine of another cluster: its ledger names ${claim.cluster}`;
}

/** What shows that other software has made the machine a node. */
export function whyMadeByOthers(reading: Reading<View>): string | undefined {
  const ledger = reading.read(ledgerKey);
  if (ledger.state !== 'known') return undefined;
  if (!isBegun(ledger.value))
    return hostTraces(reading) === 'some'
      ? 'it has a node, but no ledger of kubewright with the earlier state. Other software set it up'
      : undefined;
  const before = ledger.value.items.find((item) => OF_KUBEADM.includes(item.path) && wasFilled(item));
  return (
    before && `${before.path} had content before the first change by kubewright. Other software created the cluster`
  );
}

function otherClusters(reading: Reading<View>, own: string): readonly string[] {
  const file = reading.read(fileKey(HOSTS_FILE));
  const text = file.state === 'known' && file.value.type === 'file' ? (file.value.text ?? '') : '';
  return endpointsIn(text).filter((name) => name !== own);
}

/** Digests that machines of one cluster share, from the CA of one machine. */
export type OwnAuthority = ReadonlySet<string>;

/** Finds machines whose CA differs from that of the first machine with a CA. Two clusters may have the same name. */
export function otherAuthorities(
  nodes: readonly string[],
  caOf: (node: string) => OwnAuthority | undefined,
): readonly { readonly node: string; readonly why: string }[] {
  const seen = [...new Set(nodes)].flatMap((node) => {
    const authority = caOf(node);
    return authority === undefined ? [] : [{ node, authority }];
  });
  const [first] = seen;
  if (first === undefined) return [];
  const others = seen.filter(({ authority }) => !isShared(authority, first.authority));
  return others.map(({ node }) => ({
    node,
    why: `it belongs to another cluster than ${first.node}: its CA differs (${CLUSTER_CA}, or the entry in its ledger)`,
  }));
}

/** The CA of the machine's cluster. If a reset has already removed the file, the ledger has its digest. */
export function authorityOf(reading: Reading<View>): OwnAuthority | undefined {
  const file = reading.read(fileKey(CLUSTER_CA));
  if (file.state === 'known' && file.value.type === 'file') return authorityDigests(file.value);
  const digest = claimOf(reading)?.authority ?? '';
  return digest === '' ? undefined : new Set([digest]);
}

/** Whether the endpoint's line or the ledger shows that the machine belongs to the cluster of this file. */
export function isNamedBy(reading: Reading<View>, { endpoint, name }: Pick<ClusterWide, 'endpoint' | 'name'>): boolean {
  const file = reading.read(fileKey(HOSTS_FILE));
  const hasLine =
    file.state === 'known' && file.value.type === 'file' && endpointsIn(file.value.text ?? '').includes(endpoint.host);
  return hasLine || claimOf(reading)?.cluster === name;
}

function claimOf(reading: Reading<View>): LedgerClaim | undefined {
  const ledger = reading.read(ledgerKey);
  return ledger.state === 'known' ? ledger.value.claim : undefined;
}
