import { configMapEntryKey } from '../../actions/kinds/config-map-entry.ts';
import { RESTART_DUE_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { constant, type SharedDocument } from '../../model/scope.ts';
import { KUBE_PROXY, KUBE_PROXY_WORKLOAD } from '../../facts/shared-names.ts';
import type { DraftNeed } from '../board/step-handle.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields } from '../../util/fields.ts';
import { kubeProxyConfiguration } from '../documents/kubeadm-shared.ts';
import { sharedText } from '../documents/shared-text.ts';
import { restartDigest, restartOfWorkload } from './restart-workload.ts';
import type { Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import { kubeProxyZeros } from './kube-proxy-zeros.ts';
import { documentChange, whyUnreadable } from './plan-shared-document.ts';
import type { SharedEntryAction } from '../../actions/kinds/shared-entry.ts';
import { configuredModeKey, kubeProxyPresenceKey, switchDueKey } from '../../facts/kube-proxy-state.ts';
import { kubeProxyModeOf } from '../../model/kube-proxy-mode.ts';

const SETTINGS_STEP = 'cluster/kube-proxy-settings';

const restartDueKey = clusterKey(
  `restart of ${KUBE_PROXY_WORKLOAD} is due`,
  ({ workloads }) => RESTART_DUE_ANNOTATION in (workloads[KUBE_PROXY_WORKLOAD]?.annotations ?? {}),
  String,
);

/** Drafts the settings of kube-proxy and the restart of its pods, one after another. */
export function planKubeProxySettings(planning: Planning, needs: readonly DraftNeed[]): void {
  const { board, wide } = planning;
  if (wide.kubeProxyMode === 'none' || isSwitching(planning)) return;
  const why = whyUnreadable(planning, KUBE_PROXY);
  if (why !== undefined) {
    board.refuse(SETTINGS_STEP, undefined, why);
    return;
  }
  const { document, change } = kubeProxyChange(planning);
  if (change === undefined && board.read(undefined, restartDueKey) !== true) return;
  const digest = restartDigest([sharedText(document)]);
  board.add({
    id: SETTINGS_STEP,
    title: 'change the settings of kube-proxy',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [
      ...(change === undefined ? [] : [goal({ ...change, restartDue: { workload: KUBE_PROXY_WORKLOAD, digest } })]),
      ...restartOfWorkload(KUBE_PROXY_WORKLOAD, digest, board.account.excusedFromRollouts()),
    ],
  });
}

/**
 * The configuration that follows from the file, and the action that writes it.
 * There is no action if the cluster has it already.
 */
export function kubeProxyChange(planning: Planning): {
  readonly document: SharedDocument;
  readonly change: SharedEntryAction | undefined;
} {
  const document = kubeProxyConfiguration(planning.wide, {
    leaveAlone: leavesConntrackAlone(planning) ? constant(true) : constant(false),
    why: '',
  });
  return {
    document,
    change: documentChange(planning, { name: KUBE_PROXY, document, countsAsNothing: kubeProxyZeros }),
  };
}

/**
 * Whether the mode changes, or an earlier run has not finished that. The pods must then not restart without a drain.
 */
export function isSwitching(planning: Planning): boolean {
  const { board, wide, parts } = planning;
  // No new pod would start with such a configuration. Only a removal does not need it.
  if (whyUnreadable(planning, KUBE_PROXY) !== undefined && board.read(undefined, kubeProxyPresenceKey) === true)
    return wide.kubeProxyMode === 'none';
  const found = board.read(undefined, configuredModeKey);
  // The user has replaced kube-proxy, and the file does not ask for one.
  if (found === 'none' && wide.kubeProxyMode === undefined && parts.kubeProxy.owner === 'user') return false;
  return (
    (found !== undefined && found !== kubeProxyModeOf(wide)) || (board.read(undefined, switchDueKey) ?? []).length > 0
  );
}

/** This was decided for the kernels of all nodes when the cluster was created. */
function leavesConntrackAlone({ board }: Planning): boolean {
  const text = board.read(undefined, configMapEntryKey(KUBE_PROXY.configMap, KUBE_PROXY.key));
  const found = text === undefined ? undefined : readYaml(text);
  return (
    isFields(found) &&
    isFields(found['conntrack']) &&
    found['conntrack']['maxPerCore'] === 0 &&
    found['conntrack']['min'] === 0
  );
}
