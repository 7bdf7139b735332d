import { takeLeadShell } from '../../../shell/etcd-shell.ts';
import type { MeansKind } from '../../../actions/kind.ts';

/**
 * A member on a machine that runs no scripts does not lead etcd.
 * Otherwise all writes would wait for an election when it is removed.
 */
export interface EtcdLeadTakenAction {
  readonly kind: 'etcd-lead-taken';
  /** The ID of that member, in hexadecimal. */
  readonly member: string;
  /** Its client URL. */
  readonly server: string;
}

export const etcdLeadTakenKind: MeansKind<EtcdLeadTakenAction> = {
  words: ({ server }) => `take over the leadership of etcd, if ${server} has it`,
  details: () => ({ command: 'etcdctl move-leader ID' }),
  probes: () => [],
  script: ({ member, server }) => ({ shell: takeLeadShell(member, server), inputs: [] }),
};
