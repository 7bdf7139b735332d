import { expect, it } from 'vitest';
import { means, type DeployPlan } from '../../planners/board/step-types.ts';
import { refuseEndlessWaits, type WholeCluster } from './whole-cluster-plan.ts';

const DB = 'data/StatefulSet/db';

function judge({
  nodes = ['w-3'] as (string | undefined)[],
  unready = [] as string[],
  unawaited = [] as string[],
  isBegun = false,
}) {
  const clients = {
    workloads: [DB],
    others: [],
    members: nodes.map((node, at) => ({ workload: DB, pod: `db-${at + 1}`, node })),
  };
  const actions = [means({ kind: 'api-clients-restarted', workloads: [DB], digest: 'a', unawaited })];
  const seen = { without: ['w-3'], ofOthers: [], unready, clients } as unknown as WholeCluster;
  return () => refuseEndlessWaits(seen, { plan: { steps: [{ actions }] } as unknown as DeployPlan, isBegun });
}

it('rejects the restart of a StatefulSet with a pod on a worker that is down, unless the user names it', () => {
  expect(judge({})).toThrow(
    expect.objectContaining({
      details: ['data/StatefulSet/db: pod db-1 is on w-3, which is down'],
      hint: expect.stringMatching(/--force.*--allow old-pods=data.db$/),
    }),
  );
  expect(judge({ unawaited: [DB] })).not.toThrow();
  expect(judge({ nodes: ['w-1'] })).not.toThrow();
});

it('rejects it too if a pod fits on no node, unless no other pod waits for that one', () => {
  expect(judge({ nodes: ['w-1', undefined] })).toThrow(
    expect.objectContaining({ details: ['data/StatefulSet/db: pod db-2 fits on no node'] }),
  );
  expect(judge({ nodes: [undefined] })).not.toThrow();
});

it('continues a rotation that may have made a worker NotReady', () => {
  expect(judge({ nodes: ['w-1'], unready: ['w-2'] })).toThrow('not Ready: w-2');
  expect(judge({ nodes: ['w-1'], unready: ['w-2'], isBegun: true })).not.toThrow();
});
