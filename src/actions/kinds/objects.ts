import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { foreign } from '../../model/foreign.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneUnless, inputWords, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { deleting } from '../deleting.ts';
import { workloadRef } from '../../facts/writes/api-write.ts';
import { below, isMap } from '../../model/api-object.ts';
import { mergeTrees } from '../../util/merge-trees.ts';
import { DNS_CACHE_WORKLOAD } from '../../model/dns-cache.ts';
import { named, planned, type Body } from '../writes/write-parts.ts';
import { deletion, applyCommand, serverSideApply } from '../writes/script-writes.ts';
import { podsOfApplied } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

/** Annotation with the digest of what was applied. kubewright recognises applied objects by it. */
export const APPLIED_ANNOTATION = 'kubewright.dev/applied';

/** API objects, applied server-side. The last one applied carries the digest of all of them. */
export interface ObjectsAction {
  readonly kind: 'objects';
  readonly title: string;
  readonly objects: TextRef;
  /**
   * `namespace/Kind/name` of the workload that has the annotation, or `namespace/ConfigMap/name`,
   * which has the digest as an entry.
   */
  readonly digestHolder: string;
  readonly digest: string;
  /** Objects that somebody has changed or deleted since, as `kind/name`. */
  readonly changed?: readonly string[];
}

/** Entry of a ConfigMap that holds the digest. */
export const APPLIED_DIGEST_ENTRY = 'digest';

/** `namespace/name` of a holder of a digest that is a ConfigMap. */
function configMapOf(digestHolder: string): string | undefined {
  return digestHolder.includes('/ConfigMap/') ? digestHolder.replace('/ConfigMap/', '/') : undefined;
}

function appliedDigest({ workloads, configMaps }: ClusterFacts, digestHolder: string): string | undefined {
  const map = configMapOf(digestHolder);
  return map === undefined
    ? workloads[digestHolder]?.annotations[APPLIED_ANNOTATION]
    : configMaps[map]?.[APPLIED_DIGEST_ENTRY];
}

/** The digest that was last applied with this object. */
export const appliedKey = (digestHolder: string) =>
  clusterKey(
    `applied ${digestHolder}`,
    (cluster) => appliedDigest(cluster, digestHolder),
    (value) => value ?? 'not applied',
  );

const EMPTY: WorkloadFact = { annotations: {}, desired: 0, ready: 0, isRolledOut: false, podNodes: [] };

/** People and autoscalers may scale the Deployment of an add-on, so it keeps its number of replicas unless that is 0. */
function bodyOf({ objects, digestHolder }: ObjectsAction): Body {
  const { printer, tried } = planned([objects]);
  const [namespace, kind, name = ''] = digestHolder.split('/');
  if (namespace !== 'kube-system' || kind !== 'Deployment') return { printer, tried };
  const scaled = (object: unknown, replicas = 0): unknown =>
    isMap(object) && replicas > 0 && below(object, 'spec', 'replicas') !== undefined
      ? mergeTrees(object, { spec: { replicas } })
      : object;
  return {
    printer: `replicas=\
$(${kubectl('-n', namespace, 'get', 'deployment', name, '--ignore-not-found', '-o', 'jsonpath={.spec.replicas}')})
case $replicas in '' | 0 | *[!0-9]*) scaled= ;; *) scaled="s/^  replicas: .*/  replicas: $replicas/" ;; esac
sed "$scaled" ${inputWords([objects])}`,
    tried: (context) => tried(context).map((object) => scaled(object, context.workloads?.[digestHolder]?.desired)),
  };
}

const applied = (action: ObjectsAction): ScriptWrite => serverSideApply(bodyOf(action));

export const objectsKind: Kind<ObjectsAction> = {
  words: ({ title, changed = [] }) =>
    `apply ${title}${changed.length === 0 ? '' : `, because ${changed.join(', ')} was changed`}`,
  effects: {
    writes: (action) => [applied(action), podsOfApplied(applied(action))],
    // Webhooks need the network plugin.
    cures: ({ digestHolder }) => (digestHolder.includes('/DaemonSet/') ? ['no-answer'] : []),
    rewritesPodsOf: ({ digestHolder }) => [digestHolder],
    newImagesOf: ({ digestHolder }) => [digestHolder],
  },
  details: ({ title, objects: content }) => ({
    command: applyCommand(),
    file: { path: `${title}.yaml`, mode: '0600', owner: 'root:root', content: [content] },
  }),
  progress: ({ digestHolder, digest, changed = [] }, reading) => {
    const fact = reading.read(appliedKey(digestHolder));
    if (fact.state !== 'known') return 'unknown';
    const isChanged =
      changed.length > 0 &&
      reading.read(
        clusterKey(
          `${changed.join(', ')} changed`,
          ({ objects: seen }) => changed.some((name) => seen?.[name] !== undefined),
          String,
        ),
      );
    return fact.value === digest && (isChanged === false || (isChanged.state === 'known' && !isChanged.value))
      ? 'done'
      : 'absent';
  },
  script: (action) => ({ shell: applied(action).command, inputs: [action.objects] }),
  predict: ({ digestHolder, digest, changed = [] }, view) =>
    withCluster(view, ({ workloads, configMaps, objects: seen }) => {
      // Removes the changed objects from the facts. Their new state is known only after the next look.
      const left =
        seen && changed.length > 0
          ? { objects: Object.fromEntries(Object.entries(seen).filter(([name]) => !changed.includes(name))) }
          : {};
      const map = configMapOf(digestHolder);
      if (map !== undefined)
        return {
          ...left,
          configMaps: { ...configMaps, [map]: { ...configMaps[map], [APPLIED_DIGEST_ENTRY]: foreign(digest) } },
        };
      const now = workloads[digestHolder] ?? EMPTY;
      return {
        ...left,
        workloads: {
          ...workloads,
          [digestHolder]: {
            ...now,
            isRolledOut: false,
            annotations: { ...now.annotations, [APPLIED_ANNOTATION]: digest },
          },
        },
      };
    }),
};

/** Deletes a workload and everything that was applied with it. */
export interface ObjectsAbsentAction {
  readonly kind: 'objects-absent';
  readonly title: string;
  /** `namespace/Kind/name`. It is deleted last: while it exists, the others may exist too. */
  readonly workload: string;
  /** The other objects of its namespace or of the cluster. */
  readonly others: readonly ObjectRef[];
}

function removal({ workload, others }: ObjectsAbsentAction): ScriptWrite {
  const targets = named(...others, workloadRef(workload));
  // Reviewed plans have the flag before the names.
  return deletion({ ...targets, words: ['--ignore-not-found', ...targets.words] });
}

export const objectsAbsentKind: Kind<ObjectsAbsentAction> = {
  words: ({ title }) => `delete ${title}`,
  effects: {
    rewritesPodsOf: ({ workload }) => [workload],
    cutsOff: ({ workload }) =>
      workload === DNS_CACHE_WORKLOAD ? ['their pods may still ask the DNS cache, which this plan removes'] : [],
    writes: (action) => [removal(action)],
  },
  details: (action) => ({ command: removal(action).command }),
  progress: ({ workload }, reading) =>
    doneUnless(reading.read(clusterKey(`presence of ${workload}`, ({ workloads }) => workload in workloads, String))),
  script: (action) => ({ shell: deleting(removal(action).command) }),
  predict: ({ workload }, view) =>
    withCluster(view, ({ workloads }) => {
      const { [workload]: _gone, ...left } = workloads;
      return { workloads: left };
    }),
};
