import { joinState, hostTraces, isUnrecognised } from './join-state.ts';
import type { Reading } from '../plan/fact.ts';
import { hostOfNode } from './observed.ts';
import type { Snapshot, View } from './snapshot.ts';

/** The state of a machine before a deployment. */
export type Standing =
  /** It has nothing from kubeadm. */
  | 'new'
  /** It belongs to another cluster or has remains of one, and kubewright never ran there. */
  | 'strange'
  /** It is a member of the cluster or is joining it. Everything on it belongs to the cluster. */
  | 'ours'
  | 'unseen';

/**
 * If kubewright has already prepared a machine, it is never `strange`.
 * It may belong to one of kubewright's clusters that is down.
 */
export function standingOf(
  { name, role }: { readonly name: string; readonly role: 'control-plane' | 'worker' },
  snapshot: Snapshot,
): Standing {
  const host = hostOfNode(snapshot, name);
  if (host.state !== 'known') return 'unseen';
  const reading: Reading<View> = { read: (key) => key.pick({ host, cluster: snapshot.cluster }) };
  if (hostTraces(reading) === 'unknown') return 'unseen';
  const state = joinState(name, role, reading);
  if (state === 'absent') return 'new';
  const isStranger = snapshot.cluster.state === 'known' ? state === 'foreign' : isUnrecognised(reading);
  return isStranger && host.value.preflight?.isPrepared !== true ? 'strange' : 'ours';
}
