import { allowFlags, distinctConsents } from '../consents/consent-words.ts';
import type { Consent, Purpose } from '../consents/consents.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { searchAddresses } from '../look/search-addresses.ts';
import type { DependentJson } from '../../contract/plan.ts';
import { type Dependent, dependentsOf, lastStaticPods, PLUGIN_REPAIR } from '../../facts/dependents/dependents-of.ts';
import type { AddressSearch } from '../../facts/dependents/parse-search.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Fact } from '../../plan/fact.ts';
import type { Removal } from '../../planners/changes/departures.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import { requireFlags } from '../consents/missing-consents.ts';

/** As in `--allow dependents=cp-1`. */
const DEPENDENTS = 'dependents';

interface Planned {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
  readonly removals: readonly Removal[];
}

/**
 * Names what depends on the nodes that leave or move. For a plan that will run, throws `refused` if something vital
 * does, or if the search fails, unless the user has allowed that.
 */
export async function judgeDependents(planned: Planned, context: SettleContext): Promise<readonly DependentJson[]> {
  const { snapshot, removals } = planned;
  const { fleet, signal, purpose } = context;
  const host = snapshot.cluster.state === 'known' ? fleet.get(snapshot.cluster.value.via) : undefined;
  if (removals.length === 0 || host === undefined || purpose.kind === 'silent') return [];
  const addresses = removals.flatMap((removal) => lostAddresses(removal, planned));
  const search = await searchAddresses(host, addresses, { signal });
  const dependents = removals.flatMap((removal) => {
    const { node, consent } = removal;
    // The harm is done already, and the removal is a part of the repair.
    const isGone = consent === 'dead' || consent === 'reinstalled';
    return foundFor(removal, search, planned).map(({ object, why, isVital }) => ({
      node,
      object,
      why,
      ...(isVital && !isGone && { allow: `${DEPENDENTS}=${node}` }),
    }));
  });
  checkAllowed(dependents, purpose);
  return dependents;
}

export const dependentConsents = (dependents: readonly DependentJson[]): readonly Consent[] =>
  distinctConsents(dependents.flatMap(({ node, allow }) => (allow === undefined ? [] : [{ code: DEPENDENTS, node }])));

/** An address stays if a node of the file has it. That of a control plane must also keep its API server. */
function lostAddresses({ node, role, abandoned }: Removal, { cluster, snapshot }: Planned): readonly string[] {
  const reported = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes[node]?.internalIPs : undefined;
  const addresses = reported ?? (abandoned === undefined ? [] : [abandoned]);
  const heir = cluster.nodes.find(({ name, address }) => addresses.includes(address.openFor(name)));
  return heir !== undefined && (role === 'worker' || heir.role === role) ? [] : addresses;
}

function foundFor(removal: Removal, search: Fact<AddressSearch>, planned: Planned): readonly Dependent[] {
  if (search.state !== 'known')
    return [{ object: 'the cluster', why: `could not be searched: ${search.why}`, isVital: true }];
  const { snapshot, removals } = planned;
  const agents = snapshot.cluster.state === 'known' ? networkAgentsOf(snapshot.cluster.value) : [];
  const leaving = removals.map(({ node }) => node);
  const brought = planned.cluster.wide.kubeVip === undefined ? [] : ['kube-system/kube-vip'];
  return [
    ...lastStaticPods(search.value, removal.node, leaving, brought),
    ...dependentsOf(search.value, lostAddresses(removal, planned), agents),
    ...search.value.unread.map(({ list, why }) => ({
      object: list,
      why: `could not be searched: ${why}`,
      isVital: false,
    })),
  ];
}

function checkAllowed(dependents: readonly DependentJson[], purpose: Purpose): void {
  if (purpose.kind !== 'run') return;
  const isAllowed = (name: string): boolean =>
    purpose.consents.allowed.some(({ code, node = name }) => code === DEPENDENTS && node === name);
  const open = dependents.filter(({ node, allow }) => allow !== undefined && !isAllowed(node));
  if (open.length === 0) return;
  const nodes = nameRanges([...new Set(open.map(({ node }) => node))]);
  const consents = dependentConsents(open);
  requireFlags(purpose, {
    what: `the cluster may depend on ${nodes}`,
    consents,
    details: open.map(({ node, object, why }) => `${node}: ${object} ${why}`),
    hint: `change these objects so that they work without ${nodes} (for the network plugin, see ${PLUGIN_REPAIR}). Or add ${allowFlags(...consents)}`,
    hasSaferWay: true,
  });
}
