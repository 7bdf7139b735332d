import { DRAINED_ANNOTATION, OUT_OF_SERVICE, type NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { initializationAdvice, isUninitialized, UNINITIALIZED_TAINT } from '../../model/cloud-provider.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { doneIf, doneUnless, type Kind, type MeansKind } from '../kind.ts';
import { withNode } from '../predict.ts';
import { cordonWrite, markShell, markWrite, readMarkShell } from './node-drained.ts';
import { nodeWorksShell, podsOn } from './node-works-shell.ts';
import { ADMITTED } from './admitted-shell.ts';
import { edited, triedIf } from '../writes/script-writes.ts';
import type { ScriptWrite } from '../effects.ts';

/** The cloud controller has initialised the Node. Until then, it is Ready, but takes no ordinary pods. */
export interface NodeInitializedAction {
  readonly kind: 'node-initialized';
  readonly node: string;
  /** The kubelet's `--node-ip`. */
  readonly addresses: readonly string[];
  readonly deadlineSeconds: number;
}

const STATE = `jsonpath=found{.spec.taints[?(@.key=="${UNINITIALIZED_TAINT}")].effect}`;

function waitShell({ node, deadlineSeconds }: NodeInitializedAction): string {
  const get = kubectl(timeFlag('--request-timeout', 5), 'get', 'node', node, '-o', STATE);
  const deleted = `the Node ${node} is gone. A cloud controller deletes the Node of a machine that it cannot find`;
  return `is_initialized() {
  state=$(${get} 2> "$KW_IN/error") || :
  if grep -qF '(NotFound)' "$KW_IN/error"; then printf '%s\\n' ${quote(deleted)}; exit 1; fi
  [ "$state" = found ]
}
kw_pause=2 kw_until ${deadlineSeconds} ${quote(`the cloud controller to initialise ${node}`)} is_initialized`;
}

export const nodeInitializedKind: Kind<NodeInitializedAction> = {
  words: ({ node }) => `wait until the cloud controller has initialised ${node}`,
  effects: { onlyWaits: true },
  details: () => ({}),
  subject: ({ node, addresses }) => ({ node, advice: initializationAdvice(node, addresses) }),
  progress: ({ node }, reading) => {
    // A Node that an earlier step of the plan makes has neither its taints nor its addresses yet.
    const isDone = (now: NodeFact | undefined): boolean =>
      now !== undefined && now.internalIPs.length > 0 && !isUninitialized(now);
    return doneIf(reading.read(clusterKey(`${node} is initialised`, ({ nodes }) => isDone(nodes[node]), String)));
  },
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: (action) => ({ shell: waitShell(action) }),
  predict: ({ node, addresses }, view) =>
    withNode(view, node, (now) => {
      const taints = now.taints.filter(({ key }) => key !== UNINITIALIZED_TAINT);
      return { ...now, taints, internalIPs: now.internalIPs.length > 0 ? now.internalIPs : addresses };
    }),
};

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
  effects: { onlyWaits: true },
  details: ({ node }) => ({ command: kubectl('get', ...podsOn(node)) }),
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: ({ node, workloads = [], goesOn }) => ({
    shell: `${nodeWorksShell(node, workloads)}
kw_pause=2 kw_until ${DEADLINE_SECONDS} ${quote(`${node} and its pods to be Ready again`)} works || {
  printf '${goesOn === true ? OWN_WARNING : ''}%s: %s\\n' ${quote(node)} "$why"
  ${goesOn === true ? ':' : 'exit 1'}
}`,
  }),
};

/** A node that was about to leave stays and accepts pods again. If a person cordoned it before, it stays cordoned. */
export interface NodeReturnedAction {
  readonly kind: 'node-returned';
  readonly node: string;
}

const backInService = (node: string): ScriptWrite =>
  triedIf(
    ({ nodes }) => nodes[node]?.taints.some(({ key }) => key === OUT_OF_SERVICE) === true,
    edited([{ edit: 'taints', node, taints: [], drop: [OUT_OF_SERVICE] }]),
  );

export const nodeReturnedKind: Kind<NodeReturnedAction> = {
  words: ({ node }) => `let ${node}, which an earlier run drained, accept pods again`,
  effects: {
    nodes: ({ node }) => [{ does: 'returns', node }],
    writes: ({ node }) => [
      triedIf(
        ({ nodes }) => nodes[node]?.annotations[DRAINED_ANNOTATION] !== 'cordoned-before',
        cordonWrite(node, false),
      ),
      backInService(node),
      markWrite(node, ''),
    ],
    cures: ({ node }, { nodes }) => (nodes[node]?.isCordoned === true ? ['no-answer'] : []),
  },
  details: ({ node }) => ({ command: cordonWrite(node, false).command }),
  progress: ({ node }, reading) =>
    doneUnless(
      reading.read(
        clusterKey(
          `${node} was to leave`,
          ({ nodes }) => DRAINED_ANNOTATION in (nodes[node]?.annotations ?? {}),
          String,
        ),
      ),
    ),
  script: ({ node }) => ({
    shell: [
      ADMITTED,
      `mark=$(${readMarkShell(node)})`,
      `[ "$mark" = cordoned-before ] || admitted ${cordonWrite(node, false).command}`,
      `taints=$(${kubectl('get', 'node', node, '-o', 'jsonpath={.spec.taints[*].key}')})`,
      `case " $taints " in *" ${OUT_OF_SERVICE} "*) ${backInService(node).command} ;; esac`,
      `admitted ${markShell(node, '')}`,
    ].join('\n'),
  }),
  predict: ({ node }, view) =>
    withNode(view, node, (now) => {
      const annotations = Object.fromEntries(
        Object.entries(now.annotations).filter(([name]) => name !== DRAINED_ANNOTATION),
      );
      const { isCordoned: _cordon, ...open } = now;
      const kept = now.annotations[DRAINED_ANNOTATION] === 'cordoned-before' ? now : open;
      return { ...kept, annotations, taints: now.taints.filter(({ key }) => key !== OUT_OF_SERVICE) };
    }),
};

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
  effects: { onlyWaits: true },
  details: ({ node }) => ({ command: kubectl('get', ...podsOn(node)) }),
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: ({ node, workloads, deadlineSeconds }) => ({
    shell: `${nodeWorksShell(node, workloads)}
kw_pause=1 kw_until ${deadlineSeconds} ${quote(`the pods of the network on ${node}`)} works \
|| { printf '%s: %s\\n' ${quote(node)} "$why"; exit 1; }`,
  }),
};
