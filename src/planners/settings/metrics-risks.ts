import { METRICS_FLAGS } from '../../model/wildcards.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { heldFlags } from '../changes/component-changes.ts';
import type { Planning } from '../planning/planning.ts';

/** Names the ports without a login, in the plan that opens them. */
export function metricsRisks({ board, wide }: Planning): readonly string[] {
  if (
    wide.exposesMetrics !== true ||
    heldFlags(heldConfiguration(board) ?? {}).etcd.some(({ name }) => name === METRICS_FLAGS.etcd.name)
  )
    return [];
  const ofProxy = wide.kubeProxyMode === 'none' ? '' : ', and those of kube-proxy on port 10249 of all nodes';
  return [
    'everybody who reaches the nodes can read metrics without a login: ' +
      `those of etcd on port 2381 of the control planes${ofProxy}`,
  ];
}
