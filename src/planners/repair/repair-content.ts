import type { Action } from '../../actions/action.ts';
import { KUBELET_PHASE, originOf } from '../../facts/damage/kubeadm-files.ts';
import { HOSTS_FILE, KUBELET_CONF, KUBELET_CONFIG, manifestPath } from '../../facts/kubernetes-paths.ts';
import type { NodeContext, Cluster } from '../../model/cluster.ts';
import { slotId, toHostId, type Planned, type Slot } from '../../plan/plan.ts';
import type { DamageInput } from '../../rules/damage/damage.ts';
import { isRotating, sourceOf, type Examined } from '../../rules/damage/shared-files.ts';
import { expectedServer } from '../../rules/control-plane/node-credentials.ts';
import { after, type StepHandle } from '../board/step-handle.ts';
import { means } from '../board/step-types.ts';
import { phaseConfiguration } from '../documents/kubeadm-node.ts';
import { clusterConfiguration, kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { nodeText } from '../documents/shared-text.ts';
import { actionsOrObstacle } from '../machine/prepare-actions.ts';
import { traitsOf, type Planning } from '../planning/planning.ts';
import type { Release } from '../../catalogue/release.ts';
import { foundNetworkOf } from '../../facts/found-network.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { featuresOfRecord, type Feature, type Features } from '../../model/features.ts';
import { partsOf } from '../../parts/parts-of.ts';
import { AUDIT_POLICY, ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { keptDefaults } from '../changes/cluster-record.ts';
import { KUBELET_APPROVER_UNIT } from '../files/kubelet-approver.ts';
import { VERSION_KEY, whyFileDiffers } from './file-fits.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { damageProbes } from '../../rules/damage/suspects.ts';
import { textDigest } from '../../actions/kinds/file.ts';
import { appliedCopyOn, type KubeadmSettings } from '../../facts/applied-copy.ts';
import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../model/control-plane-components.ts';
import { valueAt } from '../../rules/damage/field-differences.ts';
import { isFields } from '../../util/fields.ts';
import { componentPatch, KUBELET_PATCH } from '../documents/patches.ts';
import { agreedOn, appliedTo, seenControlPlanes } from './applied-source.ts';
import { isTrustPath } from '../../shell/trust-store.ts';
import { CA_CHAIN } from '../../model/ca-chain.ts';
import { chainActions, repairedChain } from '../nodes/company-ca.ts';

/** What the search for damage and its repair need of each node. */
export const repairProbes: readonly ProbeRequest[] = [
  ...damageProbes,
  { probe: 'file', path: AUDIT_POLICY, text: false },
  { probe: 'unit', unit: KUBELET_APPROVER_UNIT },
];

export interface ContentInput extends Pick<Planning, 'artifacts' | 'isContent'> {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
  readonly release: Release;
}

/** The node for which a repair writes files. */
export interface Recipient {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
  readonly planning: Planning;
  readonly context: NodeContext;
  readonly memberNode: Examined;
  readonly memberNodes: readonly Examined[];
  readonly seen: DamageInput;
}

export interface Written {
  readonly actions: readonly Planned<Action>[];
  /** The content comes from the cluster file, and nothing shows that it has been applied. */
  readonly isFromFile?: boolean;
}

/** Whether the cluster file has another name, endpoint, range or version than this node. */
export const isOtherFile = ({ cluster, snapshot, memberNode }: Recipient): boolean =>
  whyFileDiffers(cluster, snapshot, memberNode.name) !== undefined;

export function planningOf({ cluster, snapshot, artifacts, release, isContent }: ContentInput): Planning {
  const board = new DraftBoard(snapshot, 'it is a cure');
  return {
    wide: cluster.wide,
    board,
    artifacts,
    release,
    ...contentOf(cluster, snapshot, board),
    isContent,
    ca: undefined,
    chain: repairedChain({ cluster, snapshot }),
  };
}

/** Without the API, these differ from the parts of the usual plan, which cannot read the defaults. */
export function repairedParts({ cluster, snapshot }: Pick<ContentInput, 'cluster' | 'snapshot'>): Planning['parts'] {
  return contentOf(cluster, snapshot, new DraftBoard(snapshot)).parts;
}

function contentOf(cluster: Cluster, snapshot: Snapshot, board: DraftBoard): Pick<Planning, 'defaults' | 'parts'> {
  const { wide } = cluster;
  const defaults = snapshot.cluster.state === 'known' ? keptDefaults(board, wide) : defaultsOnNodes(cluster, snapshot);
  return { defaults, parts: partsOf({ wide, defaults, found: foundNetworkOf(snapshot.cluster) }) };
}

/** Without a copy, finds only the defaults without which a component would do harm or fail. */
function defaultsOnNodes(cluster: Cluster, snapshot: Snapshot): Features {
  const record = agreedOn({ cluster, snapshot }, ({ defaults }) => defaults);
  if (record !== undefined) return featuresOfRecord(record);
  const hosts = seenControlPlanes({ cluster, snapshot });
  const traces: readonly (readonly [Feature, boolean])[] = [
    ['encrypted-secrets', hosts.some(({ files }) => files[ENCRYPTION_CONFIG]?.type === 'file')],
    ['audit-log', hosts.some(({ files }) => files[AUDIT_POLICY]?.type === 'file')],
    ['signed-kubelet-certificates', hosts.some(({ units }) => units[KUBELET_APPROVER_UNIT]?.load === 'loaded')],
  ];
  return new Set(traces.flatMap(([feature, isSeen]) => (isSeen ? [feature] : [])));
}

/** The usual plan writes these, together with the restarts that they need. */
const isUserFile = ({ node }: NodeContext, path: string): boolean =>
  isTrustPath(path) || node.system?.openFor(node.name).files?.some((file) => file.path === path) === true;

/** kubewright's own files, as the usual plan would write them. A file for another version gives no new content. */
export function ownFiles(each: Recipient, paths: readonly string[]): Written {
  const { planning, context } = each;
  const actions = paths.length === 0 ? [] : actionsOrObstacle(planning, context);
  const chain = paths.includes(CA_CHAIN) ? chainActions(planning, context) : [];
  const own = [...(typeof actions === 'string' ? [] : actions), ...chain].filter(
    ({ action }) =>
      (action.kind === 'file' || action.kind === 'program') &&
      paths.includes(action.path) &&
      !isUserFile(context, action.path),
  );
  const isOther = own.length > 0 && isOtherFile(each);
  const applied = own.filter(({ action }) => isApplied(action, each));
  return isOther ? { actions: applied } : { actions: own, isFromFile: applied.length < own.length };
}

/** Whether kubewright has written this content on the node before. */
function isApplied(action: Action, each: Recipient): boolean {
  const { health, host } = each.memberNode;
  const isWritten = (digest: string): boolean => health.written.some((start) => digest.startsWith(start));
  if (action.kind === 'program') {
    const link = host.files[action.path];
    return link?.type === 'link' ? link.target.includes(action.blob.sha256) : isWritten(action.blob.sha256);
  }
  if (action.kind !== 'file') return false;
  // Other software writes its other lines, and it counts as damaged only if the nodes use the endpoint of the file.
  return action.path === HOSTS_FILE || isWritten(textDigest(action.content) ?? '');
}

interface Recreation extends Written {
  readonly needs: ReturnType<typeof after>;
}

/** Undefined if kubeadm would make the files for another cluster or version. */
export function recreation(each: Recipient, paths: readonly string[]): Recreation | undefined {
  const { planning, context, memberNode, seen } = each;
  const { board, wide, defaults } = planning;
  const traits = traitsOf(planning, context);
  if (paths.length === 0) return { needs: [], actions: [] };
  const isGenerated = (path: string): boolean => path === KUBELET_CONF || originOf(path)?.from === 'phase';
  const applied = appliedTo(memberNode, each);
  const differing = whyFileDiffers(each.cluster, each.snapshot, memberNode.name);
  const isOther = differing !== undefined && (differing !== VERSION_KEY || applied === undefined);
  if (traits === undefined || ((isOther || isRotating(each.memberNodes)) && paths.some(isGenerated))) return undefined;
  const copies = paths.flatMap((path) => (originOf(path)?.from === 'copy' ? [copyOf(path, memberNode.name)] : []));
  const own = `${nodeText(phaseConfiguration(context, traits))}---\n`;
  const phases = paths.map(originOf).flatMap((origin) => (origin?.from === 'phase' ? [origin.phase] : []));
  const settings = applied ?? {
    cluster: { ...clusterConfiguration(wide, defaults) },
    kubelet: { ...kubeletConfiguration(wide, defaults) },
  };
  const shared = [settings.cluster, ...(phases.includes(KUBELET_PHASE) ? [settings.kubelet] : [])];
  const action = means({
    kind: 'files-recreated',
    paths,
    copies,
    config: board.texts.contentOf(own, shared.map(nodeText).join('---\n')),
    etcdConfig: board.texts.contentOf(own, nodeText(existingMember(settings))),
    server: expectedServer(KUBELET_CONF, memberNode, seen.expected),
  });
  const isFromFile = phases.length > 0 && (applied === undefined || hasNewPatch(memberNode, paths));
  return { needs: after(...planReads(each, copies)), actions: [action], isFromFile };
}

/** If its disk was emptied, the member must not start a cluster of its own. */
function existingMember({ cluster, etcdTag }: KubeadmSettings): object {
  const found = valueAt(cluster, 'etcd', 'local');
  const local = isFields(found) ? found : {};
  const flags: readonly unknown[] = Array.isArray(local['extraArgs']) ? local['extraArgs'] : [];
  const extraArgs = [...flags, { name: 'initial-cluster-state', value: 'existing' }];
  return { ...cluster, etcd: { local: { ...local, extraArgs, ...(etcdTag !== undefined && { imageTag: etcdTag }) } } };
}

/** kubeadm also reads the node's patches. A run writes them first, and may end before the node's turn. */
function hasNewPatch({ host, role }: Examined, paths: readonly string[]): boolean {
  const copy = role === 'worker' ? undefined : appliedCopyOn(host);
  const lost = controlPlaneComponents.filter((name) => paths.includes(manifestPath(CONTROL_PLANE_PROGRAMS[name])));
  const patches = [...lost.map(componentPatch), ...(paths.includes(KUBELET_CONFIG) ? [KUBELET_PATCH] : [])];
  return patches.some((path) => {
    const file = host.files[path];
    return copy !== undefined && copy.digests[path] !== (file?.type === 'file' ? file.sha256 : undefined);
  });
}

type Copy = { readonly path: string; readonly slot: Slot<'text'> };

const copyOf = (path: string, node: string): Copy => ({
  path,
  slot: {
    slot: slotId(`repair/${node}${path}`),
    type: 'text',
    secret: true,
    shown: `${path} of another control plane`,
  },
});

function planReads(
  { planning: { board }, memberNode, memberNodes, seen }: Recipient,
  copies: readonly Copy[],
): readonly StepHandle[] {
  const holderOf = ({ path }: Copy): string => {
    const source = sourceOf(path, memberNodes, seen);
    return 'from' in source ? source.from : '';
  };
  const holders = [...new Set(copies.map(holderOf))];
  return holders
    .map((from) => ({ from, files: copies.filter((copy) => holderOf(copy) === from) }))
    .map(({ from, files }) =>
      board.addMeans({
        id: `${from}/read-for-${memberNode.name}`,
        title: `read the files that ${memberNode.name} has lost`,
        on: { hostId: toHostId(from) },
        actions: [means({ kind: 'read-files', title: files.map(({ path }) => path).join(', '), files })],
      }),
    );
}
