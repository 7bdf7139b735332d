import { attemptsOn, type Topic } from '../../facts/attempts.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { heldNodes } from '../../facts/decisions/held-nodes.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import type { Drift, Edit, PendingChange } from '../../facts/drift.ts';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { KUBEADM } from '../../facts/shared-names.ts';
import { contextOf, type NodeContext } from '../../model/cluster.ts';
import { applyPart, partContext } from '../built-ins/part-actions.ts';
import { isControlPlane, joinStateOf, type Planning } from '../planning/planning.ts';
import { editedComponents, editedDocuments, editedKubelets, type EditedSettings } from '../settings/edited-settings.ts';
import { changedFiles, hasMissedKubeletChange, sortFiles, type Histories } from './changed-files.ts';
import { planDeploy, planningOfRunning, type DeployAnswer, type DeployInput } from './plan-deploy.ts';

const MOST_NAMES = 8;
const UNFINISHED = 'a rollout has not ended';

interface Differences {
  /** The nodes whose history `sort` needs. None in a cluster that matches its file. */
  readonly witnesses: ReadonlySet<string>;
  readonly sort: (histories: Histories) => Drift;
}

/**
 * Sorts the differences that a plan finds into manual changes and changes of the file. Needs no digests of artifacts
 * and no secrets. A difference is an edit only if the cluster shows that the file's value was applied. Pure.
 */
export function findDrift(input: DeployInput): Differences {
  const { cluster, snapshot } = input;
  const planning = planningOfRunning(input);
  if (planning === undefined || snapshot.cluster.state !== 'known')
    return { witnesses: new Set(), sort: () => ({ edits: [], pending: [] }) };
  const seen = snapshot.cluster.value;
  const answer = planDeploy(input);
  const held = heldNodes(cluster.nodes, snapshot);
  const staying = new Set(answer.changes.flatMap((change) => (change.change === 'stays' ? change.node : [])));
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const members = contexts.filter(
    (context) =>
      staying.has(context.node.name) && !held.has(context.node.name) && joinStateOf(planning, context) === 'joined',
  );
  const documents = editedDocuments(planning, members).filter((edited) => !isRecordedLater(edited, answer));
  const kubelets = editedKubelets(planning, members);
  const differing = kubelets.flatMap(({ node }) => node ?? []);
  const models = members.filter(isControlPlane).flatMap(({ node }) => (differing.includes(node.name) ? [] : node.name));
  const settings = [
    ...documents,
    ...kubelets,
    // kubeadm derives flags from settings that cannot change.
    ...(answer.unsupported.length > 0 ? [] : members.flatMap((context) => editedComponents(planning, context))),
  ];
  const labels = lostLabels(members, seen);
  const hasEditedFlags = documents.some(({ where }) => where.endsWith(KUBEADM.configMap));
  const keys = answer.keys
    .filter(({ key }) => !(hasEditedFlags && key.startsWith('spec.controlPlane.')))
    .filter(({ key }) => cluster.fileSources !== 'unread' || !key.startsWith('spec.controlPlane.'))
    .filter(
      ({ key, nodes = [] }) => !nodes.some((node) => labels.some((lost) => lost.node === node && lost.key === key)),
    )
    .map(({ key, nodes }): PendingChange => ({ what: plainLine(key), nodes }));
  const rolling = new Set(Object.values(seen.nodes).flatMap((node) => attemptsOn(node).map(({ topic }) => topic)));
  const doubtOf = (topic: Topic): Pick<Edit, 'doubt'> => (rolling.has(topic) ? { doubt: UNFINISHED } : {});
  const pending = [...keys, ...pendingNodes(answer)];
  const changed = changedFiles(input, answer, planning);
  const sort = (histories: Histories): Drift => {
    const files = sortFiles(changed, histories, pending);
    const behind = kubelets.filter(({ node = '' }) => hasMissedKubeletChange(node, models, histories));
    return {
      edits: [
        ...settings
          .filter((edited) => !behind.includes(edited))
          .map(({ node, where, names, topic }) => ({
            ...(node !== undefined && { node }),
            line: plainLine(`${where} differs in ${names.slice(0, MOST_NAMES).join(', ')}`),
            ...doubtOf(topic),
          })),
        ...files.edits.map((edit) => ({ ...edit, ...doubtOf('machine') })),
        ...labels.map(({ node, label }) => ({ node, line: `its label ${label} was removed` })),
        ...editedBuiltIns(planning, contexts),
      ],
      pending: [
        ...pending,
        ...files.pending,
        ...behind.map(({ node = '' }) => ({ what: KUBELET_CONFIG, nodes: [node] })),
      ],
    };
  };
  const witnesses = [...changed.map(({ node }) => node), ...differing, ...(differing.length > 0 ? models : [])];
  return { witnesses: new Set(witnesses), sort };
}

/** A backup may have other settings than the file, so the copies of restored control planes are not enough. */
function isRecordedLater({ topic }: EditedSettings, { keys }: DeployAnswer): boolean {
  const prefixes = { kubelet: 'spec.kubelet.config.', 'kube-proxy': 'spec.kubeProxy.config.' };
  if (topic !== 'kubelet' && topic !== 'kube-proxy') return false;
  return keys.some(({ key }) => key.startsWith(prefixes[topic]) || key === 'spec.defaults');
}

const pendingNodes = ({ changes }: DeployAnswer): readonly PendingChange[] =>
  changes.flatMap((change) => {
    if (change.change === 'version') return [{ what: 'spec.kubernetes.version' }];
    return ['joins', 'leaves', 'rejoins'].includes(change.change) ? [{ what: 'spec.nodes' }] : [];
  });

/** The record of a node lists the labels that kubewright has set, but not their values. */
function lostLabels(members: readonly NodeContext[], { nodes }: ClusterFacts) {
  return members.flatMap(({ node: { name, labels: wanted } }) => {
    const { labels = {}, record } = nodes[name] ?? {};
    return Object.keys(wanted.openFor(name))
      .filter((label) => record?.labels.some((set) => set === label) === true && !Object.hasOwn(labels, label))
      .map((label) => ({ node: name, label, key: `labels.${label}` }));
  });
}

/** Their workload has the digest of what was applied. */
function editedBuiltIns(planning: Planning, contexts: readonly NodeContext[]): readonly Edit[] {
  const { network, kubeProxy, dns, addons } = planning.parts;
  const context = partContext(planning, contexts);
  return [network, kubeProxy, dns, ...addons]
    .flatMap((part) => applyPart(planning, part, context))
    .flatMap(({ action }) =>
      action.kind === 'objects'
        ? (action.changed ?? []).map((name) => ({ line: `${name} of ${action.title} differs` }))
        : [],
    );
}
