import type { Feature } from '../../../model/features.ts';
import { canonicalIPv6 } from '../../../model/ipv6.ts';
import { ALL_NODES, unitList } from '../../../model/kubelet-filter.ts';
import { controlPlanesOf, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import { encryptsSecrets } from '../found-keys.ts';
import { KUBELET_UNIT_PATH } from '../wanted-kubelet.ts';
import type { Notes } from './notes.ts';
import { configurationOf } from './read-cluster-settings.ts';
import { REPLACED_UNIT_FILES, runningKubelet } from './read-kubelets.ts';
import { hasRenewalTimer } from './read-renewal.ts';

/** Reads the protections that no single flag or field shows, so that later operations keep them. */
export function readHardening(found: FoundCluster, notes: Notes): void {
  const isSigned = found.nodes.every((node) => runningKubelet(node)['serverTLSBootstrap'] === true);
  const defaults: Feature[] = [];
  if (encryptsSecrets(found)) defaults.push('encrypted-secrets');
  if (isSigned) defaults.push('signed-kubelet-certificates');
  if (hasRenewalTimer(found)) defaults.push('certificate-timer');
  notes.set(['spec', 'defaults'], defaults);
  if (isSigned)
    notes.converts(
      'control planes approve the serving certificates of kubelets. Remove an approver of your own after adopt --finish, because it may deny those of new nodes',
    );
  notes.set(['spec', 'controlPlane', 'clusterInfo'], found.facts.isClusterInfoPrivate === true ? 'private' : undefined);
  notes.set(['spec', 'kubelet', 'allowedAddresses'], allowedAddresses(found, notes));
}

function listOf({ survey }: FoundNode, key: Parameters<typeof unitList>[1]): readonly string[] {
  const text = REPLACED_UNIT_FILES.map((path) => survey.texts.get(path) ?? '').join('\n');
  return unitList(text, key).map(canonicalIPv6);
}

/**
 * Only control planes speak for the cluster. Kubespray's scale.yml writes the list only on new nodes,
 * so lists may lack some nodes.
 */
function allowedAddresses(found: FoundCluster, notes: Notes): readonly string[] | undefined {
  const { nodes, facts } = found;
  if (nodes.every((node) => listOf(node, 'IPAddressDeny').length + listOf(node, 'IPAddressAllow').length === 0))
    return undefined;
  const ownOf = ({ name, address }: FoundNode): readonly string[] => [
    address,
    ...(facts.nodes[name]?.internalIPs ?? []),
  ];
  const listed = new Set(controlPlanesOf(found).flatMap((node) => listOf(node, 'IPAddressAllow')));
  const implied = new Set([
    'localhost',
    ...(configurationOf(found)?.networking.podSubnet.split(',') ?? []),
    ...nodes.flatMap(ownOf),
  ]);
  for (const node of nodes) {
    const lost = listOf(node, 'IPAddressAllow').some((entry) => !listed.has(entry) && !implied.has(entry));
    if (listOf(node, 'IPAddressDeny').join(' ') !== 'any' || lost)
      notes.reject('adopt-setting', `${KUBELET_UNIT_PATH} has another packet filter than the cluster file can have`, {
        node: node.name,
        fix: `give all nodes IPAddressDeny=any and the same list, or move the lines into a file in ${KUBELET_UNIT_PATH}.d`,
      });
  }
  const hasWorkers = nodes.some(({ role, address }) => role === 'worker' && listed.has(address));
  const entries = [...(hasWorkers ? [ALL_NODES] : []), ...[...listed].filter((entry) => !implied.has(entry))];
  notes.converts(
    `the packet filter of each kubelet stays. It admits its own node, the pods and all ${hasWorkers ? 'nodes' : 'control planes'}, also later ones`,
  );
  // An empty list would remove the key.
  return entries.length === 0 ? ['localhost'] : entries;
}
