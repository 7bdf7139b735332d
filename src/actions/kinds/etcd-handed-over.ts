import { handOverShell } from '../../shell/etcd-shell.ts';
import type { MeansKind } from '../kind.ts';

/** Another member leads etcd, if one can. Otherwise all writes would wait for an election when this one stops. */
export interface EtcdHandedOverAction {
  readonly kind: 'etcd-handed-over';
  readonly node: string;
}

export const etcdHandedOverKind: MeansKind<EtcdHandedOverAction> = {
  words: ({ node }) => `hand over the leadership of etcd, if ${node} has it`,
  details: () => ({ command: 'etcdctl move-leader ID' }),
  probes: () => [],
  script: ({ node }) => ({ shell: handOverShell(node), inputs: [] }),
};
