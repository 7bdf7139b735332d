import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';
import { podsOn, nodeWorksShell } from './node-works-shell.ts';

/** Waits until a new node works. The rollout of its DaemonSets would also wait for nodes that are down. */
export interface DaemonPodsReadyAction {
  readonly kind: 'daemon-pods-ready';
  readonly node: string;
  /** `namespace/DaemonSet/name`. */
  readonly workloads: readonly string[];
  readonly deadlineSeconds: number;
}

export const daemonPodsReadyKind: MeansKind<DaemonPodsReadyAction> = {
  words: ({ node }) => `wait until the pods of the network run on ${node}`,
  details: ({ node }) => ({ command: kubectl('get', ...podsOn(node)) }),
  probes: () => [],
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  onlyWaits: true,
  script: ({ node, workloads, deadlineSeconds }) => ({
    shell: `${nodeWorksShell(node, workloads)}
kw_pause=1 kw_until ${deadlineSeconds} ${quote(`the pods of the network on ${node}`)} works \
|| { printf '%s: %s\\n' ${quote(node)} "$why"; exit 1; }`,
    inputs: [],
  }),
};
