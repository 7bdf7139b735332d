import type { Verbs } from '../app/verbs.ts';
import type { Cluster, Options, Report, Status } from './api.ts';
import { call } from './call.ts';
import { openCluster } from './clusters.ts';

export function status(verbs: Verbs, cluster: Cluster, options: Options = {}): Promise<Status> {
  return call(options, async (running) => {
    await using open = await openCluster(verbs, cluster, running, 'look');
    return await (
      await verbs.status()
    ).clusterStatus({ cluster: open.loaded.cluster, fleet: open.fleet, reach: open.reach, signal: running.signal });
  });
}

export function verify(verbs: Verbs, cluster: Cluster, options: Options = {}): Promise<Report> {
  return call(options, async (running) => {
    await using open = await openCluster(verbs, cluster, running, 'look');
    return await (
      await verbs.verify()
    ).verifyCluster({
      cluster: open.loaded.cluster,
      fleet: open.fleet,
      signal: running.signal,
      onProgress: running.onProgress,
      advise: async (found, request) => (await verbs.advice()).adviseFromPlan(found, open.loaded, request),
      compare: async (request) => (await verbs.advice()).compareWithFile(open.loaded, request),
    });
  });
}
