import type { Action } from '../../actions/action.ts';
import { textDigest } from '../../actions/kinds/file.ts';
import { attemptsOn, type Topic } from '../../facts/attempts.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { heldNodes } from '../../facts/decisions/held-nodes.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { isPendingOn, type Drift, type Edit, type PendingChange } from '../../facts/drift.ts';
import { KUBEADM } from '../../facts/shared-names.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import { contextOf, type NodeContext } from '../../model/cluster.ts';
import { applyPart, partContext } from '../built-ins/part-actions.ts';
import { joinStateOf, type Planning } from '../planning/planning.ts';
import { editedComponents, editedDocuments, editedKubelets, type EditedSettings } from '../settings/edited-settings.ts';
import { planDeploy, planningOfRunning, type DeployAnswer, type DeployInput } from './plan-deploy.ts';

const MOST_NAMES = 8;
const UNFINISHED = 'a rollout has not ended';

/**
 * Sorts the differences that a plan finds into manual changes and changes of the file. Needs no digests of artifacts
 * and no secrets. A difference is an edit only if the cluster shows that the file's value was applied. Pure.
 */
export function findDrift(input: DeployInput): Drift {
  const { cluster, snapshot } = input;
  const planning = planningOfRunning(input);
  if (planning === undefined || snapshot.cluster.state !== 'known') return { edits: [], pending: [] };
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
  const settings = [
    ...documents,
    ...editedKubelets(planning, members),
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
  const files = changedFiles(input, answer, pending);
  return {
    edits: [
      ...settings.map(({ node, where, names, topic }) => ({
        ...(node !== undefined && { node }),
        line: plainLine(`${where} differs in ${names.slice(0, MOST_NAMES).join(', ')}`),
        ...doubtOf(topic),
      })),
      ...files.edited.map((edit) => ({ ...edit, ...doubtOf('machine') })),
      ...labels.map(({ node, label }) => ({ node, line: `its label ${label} was removed` })),
      ...editedBuiltIns(planning, contexts),
    ],
    pending: [...pending, ...files.pending],
  };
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

type FileAction = Extract<Action, { kind: 'file' }>;

/**
 * The files that services read. No record has their texts, and a later kubewright may write others. So the wanted text
 * counts as applied only if the node's service has started with it, or if another node has it and nothing is pending.
 */
function changedFiles(
  { snapshot }: DeployInput,
  { plan }: DeployAnswer,
  known: readonly PendingChange[],
): { readonly edited: readonly Edit[]; readonly pending: readonly PendingChange[] } {
  const hosts = new Map(knownHosts(snapshot));
  const [edited, pending]: [Edit[], PendingChange[]] = [[], []];
  const sort = (node: Parameters<typeof hosts.get>[0], { path, content }: FileAction): void => {
    const [host, wanted] = [hosts.get(node), textDigest(content)];
    const found = host?.files[path];
    if (wanted === undefined || found?.type !== 'file' || found.sha256 === wanted) return;
    const records = Object.values(host?.units ?? {}).flatMap(({ startedWith = '' }) => startedWith.split('\n'));
    if (!records.some((line) => line.startsWith(`${path} `))) return;
    const isExplained = isPendingOn({ pending: known }, node);
    const isElsewhere = (): boolean =>
      [...hosts.values()].some(({ files: { [path]: file } }) => file?.type === 'file' && file.sha256 === wanted);
    if (records.includes(`${path} ${wanted}`) || (!isExplained && isElsewhere()))
      edited.push({ node, line: `${path} differs` });
    else if (!isExplained) pending.push({ what: path, nodes: [node] });
  };
  for (const { on, actions } of plan.steps)
    for (const { role, action } of actions)
      if ('hostId' in on && role === 'goal' && action.kind === 'file') sort(on.hostId, action);
  return { edited, pending };
}
