import { hostOfNode } from '../../facts/observed.ts';
import type { VerifyInput } from './verify-input.ts';

/**
 * Nodes that neither kubewright nor the cluster hears from.
 * The rule `node-not-ready` reports them, and other rules leave out what follows from that.
 */
export function lostNodes({ snapshot, expected }: Pick<VerifyInput, 'snapshot' | 'expected'>): readonly string[] {
  const { cluster } = snapshot;
  if (cluster.state !== 'known') return [];
  const isUnreachable = (name: string): boolean => {
    const host = hostOfNode(snapshot, name);
    return host.state === 'unreachable' && host.code !== 'sudo-refused';
  };
  return expected.nodes
    .map(({ name }) => name)
    .filter((name) => cluster.value.nodes[name]?.isSilent === true && isUnreachable(name));
}
