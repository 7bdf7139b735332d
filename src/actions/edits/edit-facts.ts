import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import { parseRecords, RECORD_NAMESPACE, type NodeRecord } from '../../facts/node-record.ts';
import { CONTROL_PLANE_LABEL } from '../../facts/probes/cluster-overview.ts';
import { foreignObjects } from '../../model/foreign.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { recordWith, recordWithout } from '../../util/record-with.ts';
import { ALL_NODES, removing, taintId, taintsAfter, taintWord, type Changes, type Edit } from './edit.ts';

type Texts = Readonly<Record<string, string>>;
type Deletion = Extract<Edit, { edit: 'delete' }>;

/** What an edit means for the facts of a cluster. */
interface Meaning {
  readonly holds: (cluster: ClusterFacts) => boolean;
  readonly after: (cluster: ClusterFacts) => Partial<ClusterFacts>;
}

const hasChanges = (texts: Texts | undefined, changes: Changes): boolean =>
  Object.entries(changes).every(([key, value]) => (texts && Object.hasOwn(texts, key) ? texts[key] : null) === value);

const withChanges = (texts: Texts, changes: Changes): Texts =>
  Object.fromEntries(
    Object.entries({ ...texts, ...changes }).flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
  );

/** Its cost for a named node does not depend on the number of nodes. */
function ofNodes(
  named: readonly string[],
  holds: (node: NodeFact | undefined) => boolean,
  change: (node: NodeFact) => NodeFact,
): Meaning {
  const namesIn = ({ nodes }: ClusterFacts): readonly string[] =>
    named.includes(ALL_NODES) ? Object.keys(nodes) : named;
  return {
    holds: (cluster) => namesIn(cluster).every((name) => holds(cluster.nodes[name])),
    after: (cluster) => ({
      nodes: namesIn(cluster).reduce((nodes, name) => {
        const now = nodes[name];
        return now === undefined ? nodes : recordWith(nodes, name, change(now));
      }, cluster.nodes),
    }),
  };
}

const ofAnnotations = (nodes: readonly string[], changes: Changes): Meaning =>
  ofNodes(
    nodes,
    (node) => hasChanges(node?.annotations, changes),
    (node) => ({ ...node, annotations: withChanges(node.annotations, changes) }),
  );

function ofTaints(edit: Extract<Edit, { edit: 'taints' | 'untaint' }>): Meaning {
  const [wanted, dropped] = edit.edit === 'taints' ? [edit.taints, edit.drop ?? []] : [[], [edit.id]];
  return ofNodes(
    [edit.node],
    (node) =>
      node !== undefined &&
      wanted.every((taint) => node.taints.map(taintWord).includes(taintWord(taint))) &&
      !node.taints.some((taint) => dropped.includes(taintId(taint)) || dropped.includes(taint.key)),
    (node) => ({ ...node, taints: taintsAfter(edit, node.taints) }),
  );
}

/** The facts have the ConfigMap with a node's record as a field of that node. */
const ofRecord = (name: string, record?: NodeRecord): Meaning =>
  ofNodes(
    [name],
    (node) => canonicalJson(node?.record ?? null) === canonicalJson(record ?? null),
    ({ record: _before, ...node }) => ({ ...node, ...(record !== undefined && { record }) }),
  );

const ofConfigMap = (
  name: string,
  holds: (now?: Texts) => boolean,
  change: (now?: Texts) => Texts | undefined,
): Meaning => ({
  holds: ({ configMaps }) => holds(configMaps[name]),
  after: ({ configMaps }) => {
    const { [name]: now, ...others } = configMaps;
    const texts = change(now);
    return { configMaps: texts === undefined ? others : { ...configMaps, ...foreignObjects({ [name]: texts }) } };
  },
});

function ofDeleted({ kind, namespace }: Deletion, name: string): Meaning {
  switch (kind) {
    case 'Node':
      return { holds: ({ nodes }) => !(name in nodes), after: ({ nodes }) => ({ nodes: recordWithout(nodes, name) }) };
    case 'ConfigMap': {
      const [node] = namespace === RECORD_NAMESPACE ? parseRecords([{ metadata: { name } }]).keys() : [];
      if (node !== undefined) return ofRecord(node);
      return ofConfigMap(
        `${namespace}/${name}`,
        (now) => now === undefined,
        () => undefined,
      );
    }
    case 'Secret': {
      // The facts have no other Secrets.
      const isOther = ({ id }: { readonly id: string }): boolean => `bootstrap-token-${id}` !== name;
      return {
        holds: ({ bootstrapTokens }) => bootstrapTokens.every(isOther),
        after: ({ bootstrapTokens }) => ({ bootstrapTokens: bootstrapTokens.filter(isOther) }),
      };
    }
  }
}

function meaningsOf(edit: Edit): Meaning | readonly Meaning[] {
  switch (edit.edit) {
    case 'entries':
      return ofConfigMap(
        edit.configMap,
        (now) => hasChanges(now, edit.data),
        (now) => (now === undefined && edit.ifMissing === 'skip' ? undefined : withChanges(now ?? {}, edit.data)),
      );
    case 'all-entries':
      return ofConfigMap(
        edit.configMap,
        (now) => canonicalJson(now ?? {}) === canonicalJson(edit.data),
        () => edit.data,
      );
    case 'labels':
      return ofNodes(
        [edit.node],
        (node) => node !== undefined && hasChanges(node.labels, edit.labels),
        (node) => ({
          ...node,
          labels: withChanges(node.labels, edit.labels),
          ...(CONTROL_PLANE_LABEL in edit.labels && { isControlPlane: edit.labels[CONTROL_PLANE_LABEL] !== null }),
        }),
      );
    case 'annotations':
      return ofAnnotations([edit.node], edit.annotations);
    case 'unannotate':
      return ofAnnotations(edit.nodes, removing(edit.keys));
    case 'taints':
    case 'untaint':
      return ofTaints(edit);
    case 'cordon':
      return ofNodes(
        [edit.node],
        (node) => node === undefined || (node.isCordoned === true) === edit.isCordoned,
        ({ isCordoned: _before, ...node }) => ({ ...node, ...(edit.isCordoned && { isCordoned: true as const }) }),
      );
    case 'apply': {
      const record = parseRecords([edit.object]).get(edit.owner);
      // No fact shows another object, so its edit is never met.
      return record === undefined ? { holds: () => false, after: () => ({}) } : ofRecord(edit.owner, record);
    }
    case 'delete':
      return edit.names.map((name) => ofDeleted(edit, name));
  }
}

export const areMade = (edits: readonly Edit[], cluster: ClusterFacts): boolean =>
  edits.flatMap(meaningsOf).every(({ holds }) => holds(cluster));

export const factsAfter = (edits: readonly Edit[], cluster: ClusterFacts): ClusterFacts =>
  edits.flatMap(meaningsOf).reduce((before, { after }) => ({ ...before, ...after(before) }), cluster);
