import { expect, it } from 'vitest';
import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { parseLock } from '../../facts/observe/parse-lock.ts';
import type { Host } from '../../hosts/host.ts';
import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import { refuseBlockedDrains } from './refuse-blocked-drains.ts';

const pod = (name: string) => ({
  metadata: { name, namespace: 'shop', ownerReferences: [{ kind: 'ReplicaSet' }] },
  spec: { nodeName: 'w-1' },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
});
const removal = { plan: { steps: [] }, removals: [{ node: 'w-1', health: 'healthy' }] } as unknown as DeployAnswer;

it.each([
  [1, ['w-1 has 2 pods of the disruption budget shop/web, which lets 1 leave at a time. The drain ends only if their replacements become ready on other nodes']],
  [2, []],
])('adds up the pods of a budget that allows %i', async (disruptionsAllowed, lines) => {
  const budget = { metadata: { name: 'web', namespace: 'shop' }, spec: { selector: {} }, status: { disruptionsAllowed } };
  const host = { read: async () => [[budget], [pod('a'), pod('b')]].map((items) => JSON.stringify({ items })).join('\u001E') } as unknown as Host;
  expect(await refuseBlockedDrains(removal, host, new AbortController().signal)).toEqual(lines);
});

it('checks the budgets for a control plane whose member is down, unless its kubelet is silent', async () => {
  const budget = { metadata: { name: 'web', namespace: 'shop' }, spec: { selector: {} }, status: { disruptionsAllowed: 0 } };
  const host = { read: async () => [[budget], [pod('a')]].map((items) => JSON.stringify({ items })).join('\u001E') } as unknown as Host;
  const check = (more: object) => refuseBlockedDrains({ ...removal, removals: [{ ...removal.removals[0]!, health: 'dead', ...more }] }, host, new AbortController().signal);
  await expect(check({ health: 'etcd-down' })).rejects.toMatchObject({ code: 'refused' });
  expect(await check({})).toEqual([]);
});

it('waits for a budget that the drain of an interrupted run has used up, but not for one that never allows a disruption', async () => {
  const marked = { 'w-1': { annotations: { [DRAINED_ANNOTATION]: 'begun' } } } as unknown as ClusterFacts['nodes'];
  const check = (desiredHealthy: number, nodes: ClusterFacts['nodes']) => {
    const budget = { metadata: { name: 'web', namespace: 'shop' }, spec: { selector: {} }, status: { disruptionsAllowed: 0, expectedPods: 2, desiredHealthy } };
    const host = { read: async () => [[budget], [pod('a')]].map((items) => JSON.stringify({ items })).join('\u001E') } as unknown as Host;
    return refuseBlockedDrains(removal, host, new AbortController().signal, { nodes });
  };
  expect(await check(1, marked)).toEqual([]);
  await expect(check(2, marked)).rejects.toMatchObject({ code: 'refused' });
  await expect(check(1, {})).rejects.toMatchObject({ code: 'refused' });
});

it('waits for a budget that a crashed run has used up with the drain of a node that has left since', async () => {
  const check = (desiredHealthy: number, until: number) => {
    const budget = { metadata: { name: 'web', namespace: 'shop' }, spec: { selector: {} }, status: { disruptionsAllowed: 0, expectedPods: 2, desiredHealthy } };
    const host = { read: async () => [[budget], [pod('a')]].map((items) => JSON.stringify({ items })).join('\u001E') } as unknown as Host;
    const lock = parseLock(`${JSON.stringify({ token: 4, runId: 'r', until, holder: {} })}\n100\n`);
    return refuseBlockedDrains(removal, host, new AbortController().signal, { lock });
  };
  const [held, expired, released] = [130, 70, 0];
  expect(await check(1, held)).toEqual([]);
  expect(await check(1, expired)).toEqual([]);
  await expect(check(2, held)).rejects.toMatchObject({ code: 'refused' });
  await expect(check(1, released)).rejects.toMatchObject({ code: 'refused' });
});
