import { expect } from 'vitest';
import { DEFAULT_DRAIN } from '../../model/rollout.ts';
import { type ListedWorkloads, workloadsIn } from '../../sim/encode-workloads.ts';
import { judgeMaintenance, type Maintenance, type NodeMaintenance } from '../workloads/judge-maintenance.ts';
import { nodeJson, podJson } from '../workloads/testing/api-objects.ts';

export const drain: NodeMaintenance = { node: 'w-1', drain: { how: 'evicts', together: '', canWait: false } };
export const upgrade: NodeMaintenance = { node: 'w-1', drain: { how: 'evicts', together: '', canWait: true } };
export const factsOf = (lists: ListedWorkloads) => workloadsIn({ nodes: [nodeJson('w-1'), nodeJson('w-2')], ...lists });

/** One line for each pod that moves, and for each concern. */
export function judge(
  lists: ListedWorkloads,
  node: NodeMaintenance = drain,
  more: Partial<Maintenance> = {},
): readonly string[] {
  return judgeMaintenance({ nodes: [node], arrivals: [], policy: DEFAULT_DRAIN, ...more }, factsOf(lists)).flatMap(
    ({ moves, concerns }) => [
      ...moves.map(({ name }) => `moves ${name}`),
      ...concerns.map(({ effect, object, why, needs = '-' }) => `${effect} ${object} [${needs}] ${why}`),
    ],
  );
}

export const like = (...patterns: readonly RegExp[]): readonly unknown[] =>
  patterns.map((pattern): unknown => expect.stringMatching(pattern));
export const web = podJson('web-1', 'w-1');
