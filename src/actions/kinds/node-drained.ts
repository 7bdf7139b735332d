import { DRAINED_ANNOTATION, isDrained, type NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import type { FactKey } from '../../plan/fact.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { doneUnless, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { AWAIT_COREDNS } from '../../addons/actions/addon-rollouts-shell.ts';
import { DEFAULT_DRAIN } from '../../model/rollout.ts';
import { DELETE_SECONDS, drainCommand, evictShell, type Eviction } from './evict-shell.ts';
import { TELL, awaitDetached } from './node-pods-shell.ts';
import { recordWith } from '../../util/record-with.ts';
import { coreRef } from '../../facts/writes/api-write.ts';
import { ADMITTED } from './admitted-shell.ts';
import { edited, annotation, untried } from '../writes/script-writes.ts';
import { drainWrites } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';
import { named } from '../writes/write-parts.ts';

/** Evicts the pods of workloads from a node within their disruption budgets, and waits for their volumes to detach. */
export interface NodeDrainedAction extends Eviction {
  readonly kind: 'node-drained';
  /**
   * The node stays cordoned as if a person had done it, so no later run uncordons it.
   * Nothing shows that such a drain has happened.
   */
  readonly stays?: true;
  /** Others have joined the node. If it loses its Node meanwhile, the drain counts as done. */
  readonly mayVanish?: true;
}

/** Marks a node that leaves. An empty mark removes the annotation. */
export const markWrite = (node: string, mark: string): ScriptWrite =>
  annotation(named(coreRef('Node', node)), DRAINED_ANNOTATION, mark === '' ? null : mark);
export const markShell = (node: string, mark: string): string => markWrite(node, mark).command;
export const cordonWrite = (node: string, isCordoned: boolean): ScriptWrite =>
  edited([{ edit: 'cordon', node, isCordoned }]);
export const readMarkShell = (node: string): string =>
  kubectl('get', 'node', node, '-o', `jsonpath={.metadata.annotations.${DRAINED_ANNOTATION.replaceAll('.', '\\.')}}`);

const hasPodsKey = (node: string): FactKey<View, boolean> =>
  clusterKey(`${node} has pods to move`, ({ nodes }) => nodes[node] !== undefined && !isDrained(nodes[node]), String);

/**
 * The view after the node's pods have moved. Workloads that had pods there are not ready until the new ones are.
 * `closed` keeps new pods away.
 */
export function withDrained(view: View, node: string, closed: (now: NodeFact) => Partial<NodeFact>): View {
  return withCluster(view, ({ nodes, workloads }) => {
    const now = nodes[node];
    if (now === undefined) return {};
    const moved = Object.entries(workloads).map(
      ([name, fact]) =>
        [
          name,
          fact.isRolledOut && !isDrained(now) && fact.podNodes.includes(node) ? { ...fact, isRolledOut: false } : fact,
        ] as const,
    );
    const annotations = isDrained(now) ? now.annotations : { ...now.annotations, [DRAINED_ANNOTATION]: 'true' };
    return {
      nodes: recordWith(nodes, node, { ...now, annotations, ...closed(now) }),
      workloads: Object.fromEntries(moved),
    };
  });
}

/** The mark shows whether a later step may uncordon the node. */
function annotationsAfter(
  { stays }: NodeDrainedAction,
  { annotations, isCordoned }: NodeFact,
): NodeFact['annotations'] {
  const { [DRAINED_ANNOTATION]: mark = 'cordoned-before', ...others } = annotations;
  return stays === true
    ? others
    : { ...others, [DRAINED_ANNOTATION]: isCordoned === true && mark === 'cordoned-before' ? mark : 'true' };
}

const TIMED_OUT = { stop: '', delete: ', and then delete those that stay', leave: ', as far as they can' } as const;

/**
 * The mark comes before the cordon. If the run dies here, the next one knows that kubewright cordoned the node.
 * If a person cordoned it, it stays cordoned. `$end` is the mark after the drain.
 */
export const beginShell = (node: string): string =>
  [
    `mark=$(${readMarkShell(node)})`,
    `was=$(${kubectl('get', 'node', node, '-o', 'jsonpath={.spec.unschedulable}')})`,
    'case $was/$mark in true/ | true/cordoned-before) end=cordoned-before ;; ' +
      `*) end=true; ${markShell(node, 'begun')} ;; esac`,
  ].join('\n');

/** Needs the `$end` of `beginShell`. */
export function drainShell(action: NodeDrainedAction): string {
  const { node, isCutOff, stays, policy = DEFAULT_DRAIN } = action;
  return [
    TELL,
    ADMITTED,
    `is_cordoned() { [ "$(${kubectl('get', 'node', node, '-o', 'jsonpath={.spec.unschedulable}')})" = true ]; }`,
    evictShell(action, policy),
    `evict || { [ "$end" = cordoned-before ] || { admitted ${cordonWrite(node, false).command}; ` +
      `admitted ${markShell(node, '')}; }; echo ${quote(`${node} could not be drained`)}; exit 1; }`,
    // A kubelet that is cut off confirms no unmounts. The volumes are released after its machine has stopped.
    ...(isCutOff === true ? [] : [awaitDetached(node, policy.volumeTimeoutSeconds)]),
    stays === true
      ? `admitted ${markShell(node, '')}`
      : `if [ "$end" = true ]; then admitted ${markShell(node, 'true')}; ` +
        `else admitted ${markShell(node, 'cordoned-before')}; fi`,
  ].join('\n');
}

/**
 * The pods of a silent kubelet may still run, so its Node must not be deleted. Only a node that stays may go silent.
 * `set -e` has no effect in a subshell left of `||`.
 */
function unlessVanished({ node, stays }: NodeDrainedAction, drain: readonly string[]): readonly string[] {
  const ready = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}';
  return [
    'set +e; (set -e',
    ...drain,
    '); drained=$?; set -e',
    '[ "$drained" != 0 ] || exit 0',
    `ready=$(${kubectl('get', 'node', node, '--ignore-not-found', '-o', ready)})`,
    `case $ready in ''${stays ? ' | Unknown' : ''}) echo ${quote(`${OWN_WARNING}${node} has vanished during its drain`)} ;; *) exit "$drained" ;; esac`,
  ];
}

export const nodeDrainedKind: Kind<NodeDrainedAction> = {
  words: ({ node, ends, keeps, policy = DEFAULT_DRAIN }) =>
    `move the pods of ${node} to other nodes${TIMED_OUT[policy.podsThatStay]}` +
    (keeps === undefined ? '' : `, except those with the label ${keeps.join(' or ')}`) +
    (ends === undefined ? '' : `, and end ${ends.join(', ')}`),
  effects: {
    nodes: ({ node, keepsSystemPods, keeps, isCutOff }) => [{ does: 'evicts', node, keepsSystemPods, keeps, isCutOff }],
    writes: (action) => [
      markWrite(action.node, 'begun'),
      drainWrites(action),
      ...(action.stays ? [''] : ['', 'true', 'cordoned-before']).map((mark) =>
        untried('it replaces the value of an earlier write', markWrite(action.node, mark)),
      ),
      untried('it undoes a failed action', cordonWrite(action.node, false)),
    ],
  },
  details: (action) => ({
    command: drainCommand(action, `--timeout=${(action.policy ?? DEFAULT_DRAIN).timeoutSeconds}s`),
  }),
  subject: ({ node }) => ({ node, advice: 'fix what keeps these pods, or change spec.rollout.drain' }),
  progress: ({ node, stays }, reading) =>
    doneUnless(reading.read(hasPodsKey(node)), (value) => value || stays === true),
  lasts: ({ policy: { timeoutSeconds, volumeTimeoutSeconds, podsThatStay } = DEFAULT_DRAIN }) => ({
    mostSeconds: timeoutSeconds + volumeTimeoutSeconds + (podsThatStay === 'delete' ? DELETE_SECONDS : 0),
  }),
  script: (action) => {
    const lines = [...(action.keepsSystemPods ? [] : [AWAIT_COREDNS]), beginShell(action.node), drainShell(action)];
    return { shell: (action.mayVanish ? unlessVanished(action, lines) : lines).join('\n') };
  },
  predict: (action, view) =>
    withDrained(view, action.node, (now) => ({ isCordoned: true, annotations: annotationsAfter(action, now) })),
};
