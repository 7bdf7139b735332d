import { withConsents } from '../../../../app/deploy/with-consents.ts';
import type { Purpose } from '../../../../app/consents/consents.ts';
import { checkWorkloadConsents, workloadConsents } from '../../../../app/consents/workload-consents.ts';
import type { PlannedCluster } from '../../../../app/deploy/plan-context.ts';
import { workloadsJson } from '../../../../app/workloads/workloads-json.ts';
import type { NodeWorkloadsJson } from '../../../../contract/workloads.ts';
import type { Cluster } from '../../../../model/cluster.ts';
import { judgeRestore } from '../../facts/judge-restore.ts';
import type { BackupObjects } from './backup-objects.ts';
import { bareAmong } from './judge-machines.ts';

/**
 * Judges the pods and volumes of a backup. For a plan that will run, throws `refused` if a loss is not allowed.
 * Returns a function that adds the result to a plan.
 */
export function judgeRestoredWorkloads(
  { nodes }: Cluster,
  objects: BackupObjects,
  purpose: Purpose,
): (planned: PlannedCluster) => PlannedCluster {
  const addresses = new Map(nodes.map(({ name, address }) => [name as string, address.openFor(name)]));
  const judge = (bare: readonly string[]): readonly NodeWorkloadsJson[] =>
    [...judgeRestore(objects, addresses, new Set(bare))].map(([node, concerns]) =>
      workloadsJson({ node, operation: 'restore', moves: [], concerns }),
    );
  // A bare machine adds only a warning, so the flags are known before any machine is asked.
  if (purpose.kind === 'run') checkWorkloadConsents(judge([]), purpose);
  return (planned) => {
    const workloads = judge(bareAmong([...addresses.keys()], planned.snapshot));
    if (workloads.length === 0) return planned;
    const consents = purpose.kind === 'run' ? [] : workloadConsents(workloads);
    const json = { ...planned.json, workloads: [...workloads, ...(planned.json.workloads ?? [])] };
    return withConsents({ ...planned, json }, [...planned.consentsNeeded, ...consents]);
  };
}
