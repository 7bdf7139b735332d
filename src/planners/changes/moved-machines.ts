import { componentOf, valueOf } from '../../facts/machine/components.ts';
import type { AddressFact, MachineFacts } from '../../facts/machine/machine-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { majority } from '../../model/quorum.ts';
import { isIPv4Address, parseRange, rangeContains } from '../../model/ranges.ts';
import { parseReported } from '../../model/reported.ts';
import { command } from '../../shell/quote.ts';

/** A control plane whose machine has lost the address with which it joined. */
interface Move {
  readonly node: string;
  readonly from: string;
  readonly inFile: string;
  /** The address that has replaced it. Undefined if the facts do not show which one that is. */
  readonly to: AddressFact | undefined;
}

/** The address with which the node joined, from the arguments of its kubelet. */
function joinedAt(machine: MachineFacts): string | undefined {
  return parseReported('address', valueOf(componentOf(machine, 'kubelet'), 'node-ip')?.split(',')[0]);
}

function moveOf({ node }: NodeContext, snapshot: Snapshot): readonly Move[] {
  const host = hostOfNode(snapshot, node.name);
  const from = host.state === 'known' ? joinedAt(host.value) : undefined;
  if (host.state !== 'known' || from === undefined) return [];
  const { addresses } = host.value;
  if (addresses.some(({ address }) => address === from)) return [];
  const inFile = node.address.openFor(node.name);
  const isInOldNetwork = ({ address, prefixLength }: AddressFact): boolean => {
    const range = parseRange(`${address}/${prefixLength}`);
    return range !== undefined && rangeContains(range, from);
  };
  const to = addresses.find(({ address }) => address === inFile) ?? addresses.find(isInOldNetwork);
  return [{ node: node.name, from, inFile, to }];
}

/**
 * Explains why no API server answers if control planes have lost the addresses at which etcd knows their members.
 * `way` is what to do before the next run, as an imperative. Undefined if none has.
 */
export function movedWords(
  controlPlanes: readonly NodeContext[],
  snapshot: Snapshot,
): { readonly why: string; readonly way: string } | undefined {
  const moves = controlPlanes.flatMap((context) => moveOf(context, snapshot));
  if (moves.length === 0) return undefined;
  const count = controlPlanes.length;
  const listed = moves.map(({ node, from, to }) => `${node} from ${from} to ${to?.address ?? 'another network'}`);
  // The only member of etcd cannot leave and join again, so its node must keep the old address.
  const edits = moves.flatMap(({ node, from, inFile }) =>
    count === 1 && inFile !== from
      ? [`In the cluster file, set the address of ${node} back to ${from}, and set its ssh.host to ${inFile}`]
      : [],
  );
  return {
    why:
      `control planes have new addresses (${listed.join(', ')}). ` +
      `Only ${count - moves.length} of ${count} etcd members have their old address, ` +
      `and a change needs ${majority(count)}`,
    way: [
      `if no other machine has the old address, add it again: ${moves.map(addingWords).join('; ')}`,
      'Add it to the network settings of the machine too, so that it survives a reboot',
      ...edits,
      'Then run the command again',
      'If the old address is lost for good, restore a snapshot on the new one: kubewright backup list shows them',
    ].join('. '),
  };
}

/** The restart ends the kubelet's delay before it starts etcd again, which is up to five minutes. */
function addingWords({ node, from, to }: Move): string {
  if (to === undefined || !isIPv4Address(from)) return `connect ${node} to the network of ${from}, with that address`;
  const add = command('ip', 'address', 'add', `${from}/32`, 'dev', to.interface);
  return `on ${node}, run ${add} && systemctl restart kubelet`;
}
