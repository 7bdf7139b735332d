import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { MeansKind } from '../kind.ts';
import { podsOn, nodeWorksShell } from './node-works-shell.ts';

/**
 * Waits until a control plane serves its pods again after the restart of its API server. Its kubelet reports only to
 * that server. If the restart takes longer than the node's grace period, the controller manager marks the node and its
 * pods as not ready, and services drop those pods.
 */
export interface NodeReportingAction {
  readonly kind: 'node-reporting';
  readonly node: string;
  /** DaemonSets of the network that worked before. */
  readonly workloads?: readonly string[];
  /** At the deadline, the step continues with a warning. For work that does more harm half done. */
  readonly goesOn?: true;
}

/** The kubelet pauses up to a minute before it watches its pods again (client-go, tools/cache/reflector.go). */
const DEADLINE_SECONDS = 120;

export const nodeReportingKind: MeansKind<NodeReportingAction> = {
  words: ({ node }) => `wait until ${node} and its pods are Ready again`,
  details: ({ node }) => ({ command: kubectl('get', ...podsOn(node)) }),
  probes: () => [],
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  onlyWaits: true,
  script: ({ node, workloads = [], goesOn }) => ({
    shell: `${nodeWorksShell(node, workloads)}
kw_pause=2 kw_until ${DEADLINE_SECONDS} ${quote(`${node} and its pods to be Ready again`)} works || {
  printf '${goesOn === true ? OWN_WARNING : ''}%s: %s\\n' ${quote(node)} "$why"
  ${goesOn === true ? ':' : 'exit 1'}
}`,
    inputs: [],
  }),
};
