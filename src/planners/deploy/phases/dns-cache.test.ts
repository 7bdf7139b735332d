import { expect, it } from 'vitest';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { DNS_CACHE_WORKLOAD } from '../../../model/dns-cache.ts';
import { DNS_CACHE_AGENT } from '../../../sim/sim-agents.ts';
import { fileWith } from '../../../sim/testing/small-file.ts';
import { bareMachines, inputFor } from '../../testing/deploy-input.ts';
import { foldPlan, settle } from '../../testing/fold-plan.ts';
import { withCluster } from '../../testing/running.ts';
import { planDeploy } from '../plan-deploy.ts';

const ARCHIVE = 'images-dns-cache';
const [on, off] = [fileWith('dns: { cache: true }').cluster, fileWith().cluster];

/** The steps that import the image, if the source has it. */
function importers(cluster: typeof on, snapshot: Snapshot): readonly string[] {
  const input = inputFor(cluster, snapshot);
  const refs = input.artifacts.get('amd64')!;
  const own = { ...refs.get('images-node')!, name: ARCHIVE, images: [{ name: 'cache:1', digest: 'sha256:1' }] };
  const { plan } = planDeploy({ ...input, artifacts: new Map([['amd64', new Map([...refs, [ARCHIVE, own]])]]) });
  return plan.steps.flatMap(({ id, actions }) =>
    actions.some(({ action }) => action.kind === 'images' && action.archive === ARCHIVE) ? id : [],
  );
}

it('gives nodes the image of a DNS cache that is on, or still there', () => {
  const all = ['cp-1/images', 'w-1/images', 'w-2/images'];
  const bare = bareMachines(off);
  expect([importers(on, bare), importers(off, bare)]).toEqual([all, []]);
  const cache = { annotations: {}, desired: 3, ready: 3, isRolledOut: true, podNodes: [], agent: DNS_CACHE_AGENT };
  const running = settle(foldPlan(planDeploy(inputFor(off, bare)).plan, bare));
  const withCache = (name: string): Snapshot =>
    withCluster(running, ({ workloads }) => ({ workloads: { ...workloads, [name]: cache } }));
  expect(importers(off, withCache(DNS_CACHE_WORKLOAD))).toEqual(all);
  expect(importers(off, withCache('kube-system/DaemonSet/nodelocaldns'))).toEqual([]);
});

it.each([
  [3, ['objects', 'rolled-out', 'objects-absent']],
  [2, ['objects-absent']],
])('removes a cache with %i of 3 ready pods by %j', (ready, kinds) => {
  const bare = bareMachines(on);
  const cached = withCluster(settle(foldPlan(planDeploy(inputFor(on, bare)).plan, bare)), ({ workloads }) => ({
    workloads: {
      ...workloads,
      [DNS_CACHE_WORKLOAD]: { ...workloads[DNS_CACHE_WORKLOAD]!, desired: 3, ready, agent: DNS_CACHE_AGENT },
    },
  }));
  const step = planDeploy(inputFor(off, cached)).plan.steps.find(({ id }) => id === 'cluster/dns-cache');
  expect(step?.actions.map(({ action }) => action.kind)).toEqual(kinds);
});
