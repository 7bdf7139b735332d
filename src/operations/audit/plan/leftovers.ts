import { CONTROL_PLANES, goal, type Draft } from '../../../planners/board/step-types.ts';
import { hostIdOfMachine, repairsOf, type RepairPlanning } from './repair-planning.ts';
import { restartDigest, restartOfWorkload, rolledOut } from '../../../planners/settings/restart-workload.ts';
import { rolloutObstacle } from './rollout-obstacle.ts';
import type { AuditView } from '../rules/audit-view.ts';

/**
 * Drafts independent repairs, which come last: files and tokens that were left behind, variables of workloads, and
 * restarts of pods.
 */
export function planLeftovers(planning: RepairPlanning): void {
  planFiles(planning);
  planTokens(planning);
  planEnvironment(planning);
  for (const { workload, digest } of repairsOf(planning, 'restart-workload')) {
    addRollout(planning, workload, {
      id: `workload/${workload}`,
      title:
        digest === undefined
          ? `spread the pods of ${workload}`
          : `start the pods of ${workload} with their configuration`,
      on: { anyOf: CONTROL_PLANES },
      // Without a digest, the current pods are the problem.
      // Their names identify the restart, because new pods have other names.
      actions: restartOfWorkload(workload, digest ?? restartDigest(workloadPods(planning.view, workload))),
    });
  }
}

function addRollout(planning: RepairPlanning, workload: string, draft: Draft): void {
  const obstacle = rolloutObstacle(planning, workload);
  if (obstacle === undefined) planning.board.add(draft);
  else planning.board.refuse(draft.id, undefined, obstacle);
}

/** Removes variables of workloads. Those of static pods are in their manifests. */
function planEnvironment(planning: RepairPlanning): void {
  for (const { workloads, variables } of repairsOf(planning, 'drop-environment')) {
    for (const workload of workloads) {
      addRollout(planning, workload, {
        id: `workload-variables/${workload}`,
        title: `remove ${variables.join(', ')} from ${workload}`,
        on: { anyOf: CONTROL_PLANES },
        actions: [goal({ kind: 'workload-variables-absent', workload, variables }), goal(rolledOut(workload))],
      });
    }
  }
}

function planFiles(planning: RepairPlanning): void {
  const files = repairsOf(planning, 'remove-files').flatMap((repair) =>
    repair.files.map((file) => ({ ...file, code: repair.code })),
  );
  for (const machine of planning.view.machines) {
    const here = files.filter(({ node }) => node === machine.name);
    if (here.length === 0) continue;
    planning.board.add({
      id: `${machine.name}/left-files`,
      title: 'remove leftover files',
      on: { hostId: hostIdOfMachine(machine) },
      actions: here.map(({ path, code }) => goal({ kind: 'absent', path, because: code, secret: true })),
    });
  }
}

function planTokens(planning: RepairPlanning): void {
  const ids = [...new Set(repairsOf(planning, 'delete-tokens').flatMap((repair) => repair.ids))].sort();
  if (ids.length === 0) return;
  planning.board.add({
    id: 'shared/tokens',
    title: 'delete bootstrap tokens',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'tokens-absent', ids })],
  });
}

/** Names of the pods of a workload in kube-system, sorted. */
function workloadPods({ cluster }: Pick<AuditView, 'cluster'>, workload: string): readonly string[] {
  const name = workload.split('/').at(-1) ?? '';
  return (cluster?.pods ?? [])
    .map((pod) => pod.name)
    .filter((pod) => pod.startsWith(`${name}-`))
    .sort();
}
