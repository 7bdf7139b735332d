import { downAmong, otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { VerifyInput } from './verify-input.ts';
import { heldAndDown } from '../../facts/decisions/held-nodes.ts';

/**
 * Nodes that neither kubewright nor the cluster hears from.
 * The rule `node-not-ready` reports them, and other rules leave out what follows from that.
 */
export function lostNodes({ snapshot, expected }: Pick<VerifyInput, 'snapshot' | 'expected'>): readonly string[] {
  const { cluster } = snapshot;
  if (cluster.state !== 'known') return [];
  return expected.nodes
    .map(({ name }) => name)
    .filter((name) => cluster.value.nodes[name]?.isSilent === true && isUnreachable(name, snapshot));
}

function isUnreachable(name: string, snapshot: VerifyInput['snapshot']): boolean {
  const host = hostOfNode(snapshot, name);
  // Every code stands for a machine that has answered.
  return host.state === 'unreachable' && host.code === undefined;
}

/** Nodes of the cluster file without a Node object. The rule `node-set` reports them. */
export function absentNodes({ snapshot, expected }: Pick<VerifyInput, 'snapshot' | 'expected'>): readonly string[] {
  const { cluster } = snapshot;
  if (cluster.state !== 'known') return [];
  return expected.nodes.flatMap(({ name }) => (Object.hasOwn(cluster.value.nodes, name) ? [] : name));
}

/** Absent nodes whose machines give no answer, as after a recovery without them. */
export const goneNodes = (input: Pick<VerifyInput, 'snapshot' | 'expected'>): readonly string[] =>
  absentNodes(input).filter((name) => isUnreachable(name, input.snapshot));

/** Nodes that explain a pod that is not ready. */
export function nodesWithoutPods(input: Pick<VerifyInput, 'snapshot' | 'expected' | 'leftOut'>): readonly string[] {
  const { snapshot, expected, leftOut } = input;
  const ofOthers = downAmong(otherWorkersIn(snapshot, expected));
  return [...new Set([...lostNodes(input), ...heldAndDown(expected.nodes, snapshot, leftOut), ...ofOthers])];
}
