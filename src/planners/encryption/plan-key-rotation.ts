import { joinProbes } from '../../facts/join-state.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { PLAIN_TEXT } from '../../model/encryption-config.ts';
import type { HeldKeys, KeyRotation } from '../../model/key-rotation.ts';
import { toHostId, slotId, type Slot } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { after, type SomeStep, type StepHandle } from '../board/step-handle.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan } from '../board/step-types.ts';
import {
  APPLY_FIRST,
  KEYS_UNSEEN,
  obstacle,
  showsKeysInUse,
  whatCanRotate,
  type Rotatable,
  type RotationObstacle,
} from './rotation-obstacle.ts';

export interface RotationInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
}

export type RotationAnswer =
  | { readonly plan: DeployPlan; readonly rotation: KeyRotation }
  | { readonly obstacle: RotationObstacle };

/** Probes for every control plane. */
export const rotationProbes: readonly ProbeRequest[] = [...joinProbes, { probe: 'encryption' }];

/** API servers read the file again once a minute. One that has just started needs some seconds more. */
const IN_USE_DEADLINE_MS = 180_000;

/**
 * Plans a new key for the encryption of Secrets, or finishes what an earlier run started. Every round changes all
 * control planes. It starts only when each API server uses the result of the round before.
 * Otherwise, one of them could write Secrets that another cannot read. Pure.
 */
export function planKeyRotation({ cluster, desired, snapshot }: RotationInput): RotationAnswer {
  const board = new DraftBoard(snapshot);
  const found = whatCanRotate(board, cluster);
  if ('obstacle' in found) return found;
  if (!showsKeysInUse(cluster.wide)) return obstacle(KEYS_UNSEEN, 'upgrade the cluster first');
  if (found.rotation.old === PLAIN_TEXT)
    return obstacle('the cluster has not finished adopting the encryption of Secrets', APPLY_FIRST);
  draftRounds(board, found, []);
  return { plan: board.plan(desired), rotation: found.rotation };
}

/** Describes a round by its number of keys and the first of them. */
function wordsOf(keys: HeldKeys, { old, next }: KeyRotation): { readonly id: string; readonly title: string } {
  if (keys.length === 1)
    return {
      id: 'old-key-gone',
      title: old === PLAIN_TEXT ? 'stop accepting Secrets in plain text' : 'remove the old key',
    };
  return keys[0] === next
    ? { id: 'new-key-first', title: 'encrypt Secrets with the new key' }
    : { id: 'new-key-known', title: 'add the new key for decryption' };
}

/** Drafts the rounds that are left, after these steps. */
export function draftRounds(board: DraftBoard, { held, rotation }: Rotatable, first: readonly SomeStep[]): void {
  const { next, rounds } = rotation;
  const names = held.map(({ name }) => name);
  const slot: Slot<'text'> = {
    slot: slotId('encryption-key'),
    type: 'text',
    secret: true,
    shown: `${next} of the cluster`,
  };
  const present = [...new Map(held.map(({ keys }) => [keys.join(' '), keys])).values()];
  let before = planProof(board, 'cluster/keys-in-use', { names, keys: present, needs: first });
  for (const keys of rounds) {
    const { id, title } = wordsOf(keys, rotation);
    const isFirst = keys.length > 1 && keys[0] !== next;
    const key = isFirst
      ? planNewKey(board, { slot, next, holder: held.find((other) => other.keys.includes(next))?.name }, before)
      : undefined;
    if (keys.length === 1) before = planSecrets(board, next, before);
    const action = {
      kind: 'encryption-keys',
      path: ENCRYPTION_CONFIG,
      keys,
      ...(isFirst && { given: { name: next, slot } }),
    } as const;
    const needs = after(before, key);
    const written = names.map((name) =>
      board.add({ id: `${name}/${id}`, title, on: { hostId: toHostId(name) }, needs, actions: [goal(action)] }),
    );
    before = planProof(board, `cluster/${id}`, { names, keys: [keys], needs: written });
  }
}

interface Proof {
  readonly names: readonly string[];
  readonly keys: readonly HeldKeys[];
  readonly needs: readonly SomeStep[];
}

/** Drafts a proof. Later steps wait for it until every API server uses these keys. */
function planProof(board: DraftBoard, id: string, { names, keys, needs }: Proof): StepHandle {
  return board.addMeans({
    id,
    title: 'wait until every API server uses the new keys',
    on: { anyOf: CONTROL_PLANES },
    needs: after(...needs),
    gates: [{ gate: 'encryption-in-use', nodes: names, keys, deadlineMs: IN_USE_DEADLINE_MS }],
    actions: [],
  });
}

interface NewKey {
  readonly slot: Slot<'text'>;
  readonly next: string;
  /** A control plane that has the key from an earlier run. */
  readonly holder: string | undefined;
}

function planNewKey(board: DraftBoard, { slot, next, holder }: NewKey, before: StepHandle): StepHandle {
  return board.addMeans({
    id: 'cluster/new-key',
    title: holder === undefined ? 'make a new key' : 'read the new key',
    on: holder === undefined ? { anyOf: CONTROL_PLANES } : { hostId: toHostId(holder) },
    needs: after(before),
    actions: [
      means({ kind: 'encryption-secret', key: next, slot, ...(holder !== undefined && { from: ENCRYPTION_CONFIG }) }),
    ],
  });
}

function planSecrets(board: DraftBoard, next: string, before: StepHandle): StepHandle {
  return board.addMeans({
    id: 'cluster/secrets',
    title: 'encrypt all Secrets with the new key',
    on: { anyOf: CONTROL_PLANES },
    needs: after(before),
    actions: [means({ kind: 'secrets-encrypted', key: next })],
  });
}
