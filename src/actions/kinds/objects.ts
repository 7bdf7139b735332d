import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { foreign } from '../../model/foreign.ts';
import { objectName, type ObjectRef } from '../../model/part-lists.ts';
import type { TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { doneUnless, inputWords, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { resourceOf } from './wait.ts';
import { deleting } from '../deleting.ts';
import { applyOf, objectsIn, type ApiWrite, deletionOf, workloadRef } from '../../facts/writes/api-write.ts';
import { isWorkload } from '../../model/api-object.ts';
import { DNS_CACHE_WORKLOAD } from '../../model/dns-cache.ts';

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

/**
 * The command that prints the objects. People and autoscalers may scale the Deployment of an add-on, so it keeps its
 * number of replicas unless that is 0.
 */
function withItsReplicas(digestHolder: string): string {
  const [namespace, kind, name = ''] = digestHolder.split('/');
  if (namespace !== 'kube-system' || kind !== 'Deployment') return 'cat';
  return `replicas=\
$(${kubectl('-n', namespace, 'get', 'deployment', name, '--ignore-not-found', '-o', 'jsonpath={.spec.replicas}')})
case $replicas in '' | 0 | *[!0-9]*) scaled= ;; *) scaled="s/^  replicas: .*/  replicas: $replicas/" ;; esac
sed "$scaled"`;
}

export const objectsKind: Kind<ObjectsAction> = {
  words: ({ title, changed = [] }) =>
    `apply ${title}${changed.length === 0 ? '' : `, because ${changed.join(', ')} was changed`}`,
  effects: {
    writes: ({ objects }, { texts }) => {
      const applied = objectsIn(texts[objects.text]).map(applyOf);
      const workloads = applied.filter(({ object }) => isWorkload(object));
      return [...applied, ...workloads.map((write): ApiWrite => ({ ...write, verb: 'start' }))];
    },
    // Webhooks need the network plugin.
    cures: ({ digestHolder }) => (digestHolder.includes('/DaemonSet/') ? ['no-answer'] : []),
    rewritesPodsOf: ({ digestHolder }) => [digestHolder],
    newImagesOf: ({ digestHolder }) => [digestHolder],
  },
  details: ({ title, objects: content }) => ({
    command: kubectl('apply', '--server-side', '--force-conflicts', '--field-manager=kubewright', '-f', '-'),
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
  script: ({ objects: content, digestHolder }) => ({
    shell:
      `${withItsReplicas(digestHolder)} ${inputWords([content])} | ` +
      kubectl('apply', '--server-side', '--force-conflicts', '--field-manager=kubewright', '-f', '-'),
    inputs: [content],
  }),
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

function deletion({ workload, others }: ObjectsAbsentAction): string {
  const [namespace, resource] = resourceOf(workload);
  return kubectl('-n', namespace, 'delete', '--ignore-not-found', ...others.map(objectName), resource);
}

export const objectsAbsentKind: Kind<ObjectsAbsentAction> = {
  words: ({ title }) => `delete ${title}`,
  effects: {
    rewritesPodsOf: ({ workload }) => [workload],
    cutsOff: ({ workload }) =>
      workload === DNS_CACHE_WORKLOAD ? ['their pods may still ask the DNS cache, which this plan removes'] : [],
    writes: ({ workload, others }) => [...others, workloadRef(workload)].map(deletionOf),
  },
  details: (action) => ({ command: deletion(action) }),
  progress: ({ workload }, reading) =>
    doneUnless(reading.read(clusterKey(`presence of ${workload}`, ({ workloads }) => workload in workloads, String))),
  script: (action) => ({ shell: deleting(deletion(action)) }),
  predict: ({ workload }, view) =>
    withCluster(view, ({ workloads }) => {
      const { [workload]: _gone, ...left } = workloads;
      return { workloads: left };
    }),
};
