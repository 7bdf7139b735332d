import type { RepairPlanning } from './repair-planning.ts';

/**
 * Returns why the pods of a workload cannot all restart now. Those of a DaemonSet restart one after another. A pod on a
 * node that is not Ready never ends, and the others wait for it.
 * So kubewright changes nothing that only half of the nodes would read.
 */
export function rolloutObstacle({ view }: Pick<RepairPlanning, 'view'>, workload: string): string | undefined {
  const away = Object.values(view.cluster?.nodes ?? {}).filter(({ isReady }) => !isReady);
  if (away.length === 0 || !workload.includes('/DaemonSet/')) return undefined;
  const names = away.map(({ name }) => name).join(', ');
  return `${names} ${away.length === 1 ? 'is' : 'are'} not Ready, so the pods of ${workload} cannot restart there. Repair or remove the ${away.length === 1 ? 'node' : 'nodes'}, then run the command again`;
}
