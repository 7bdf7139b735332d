import type { Action } from '../../../actions/action.ts';
import { etcdImageFor } from '../../../adoptable/plan/etcd-image.ts';
import { membersOf } from '../../../adoptable/plan/etcd-move.ts';
import { controlPlanesOf, etcdVersionsOf, type FoundCluster } from '../../../adoptable/plan/found-cluster.ts';
import { keyOf } from '../../../adoptable/plan/found-keys.ts';
import { isOfKubelet, KUBELET_UNIT_PATH, wantedKubelet } from '../../../adoptable/plan/wanted-kubelet.ts';
import { CLUSTER_INFO, PROXY_KUBECONFIG } from '../../../facts/adoption/adoption-state.ts';
import { fileKey } from '../../../facts/keys.ts';
import { KUBEADM_ADDONS } from '../../../facts/kubeadm-addons.ts';
import { KUBELET_CONF, KUBELET_CONFIG, KUBELET_FLAGS } from '../../../facts/kubernetes-paths.ts';
import { KUBEADM, KUBELET } from '../../../facts/shared-names.ts';
import { contextOf, type Cluster } from '../../../model/cluster.ts';
import { NO_FEATURES, withAsked } from '../../../model/features.ts';
import { addressesOf } from '../../../model/dual-stack.ts';
import { text } from '../../../model/scope.ts';
import { partsOf } from '../../../parts/parts-of.ts';
import type { Planned } from '../../../plan/plan.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan, type Draft } from '../../../planners/board/step-types.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { appliedSettingsActions } from '../../../planners/changes/record-settings.ts';
import type { DeployInput } from '../../../planners/deploy/plan-deploy.ts';
import { readAuthority } from '../../../planners/deploy/read-authority.ts';
import { clusterConfiguration, kubeletConfiguration } from '../../../planners/documents/kubeadm-shared.ts';
import { nodeText } from '../../../planners/documents/shared-text.ts';
import { planEncryption } from '../../../planners/encryption/enable-encryption.ts';
import { KUBELET_UNIT, kubeletInputs } from '../../../planners/files/kubelet.ts';
import { fileOfNode } from '../../../planners/machine/file-of-node.ts';
import { planKubeVip } from '../../../planners/nodes/plan-kube-vip.ts';
import { planNodeList } from '../../../planners/nodes/plan-node-list.ts';
import { planNodeSettings } from '../../../planners/nodes/plan-node-settings.ts';
import { planSchedulable } from '../../../planners/nodes/plan-schedulable.ts';
import { planTidy } from '../../../planners/nodes/plan-tidy.ts';
import {
  apiServerOf,
  hostIdOfNode,
  isControlPlane,
  servingNodes,
  type Planning,
} from '../../../planners/planning/planning.ts';
import { kubeletZeros } from '../../../planners/settings/kubelet-zeros.ts';
import { planKubeProxySettings } from '../../../planners/settings/plan-kube-proxy.ts';
import { documentChange } from '../../../planners/settings/plan-shared-document.ts';
import { restartDigest } from '../../../planners/settings/restart-workload.ts';
import { RUNTIME_SOCKET } from '../../../shell/ledger-shell.ts';
import { endpointServer, type AdoptedNode, type Adoption } from './adoption.ts';
import { inGroups } from './in-groups.ts';
import { kubeletFlagsText, restartingKubelet } from './older-kubelets.ts';
import { machineGoals, planBeginning } from './plan-beginning.ts';
import { planControlPlanes, serverGoals } from './plan-control-planes.ts';
import { planBalancer, planEndpoint } from './plan-endpoint.ts';
import { planNewMembers, planOldMembers } from './plan-etcd-move.ts';
import { copyDraft, newVersions, versionsOn } from '../../../planners/machine/applied-copy.ts';
import { chainOf } from '../../../planners/nodes/company-ca.ts';

export interface AdoptionInput extends Pick<
  DeployInput,
  'cluster' | 'desired' | 'snapshot' | 'artifacts' | 'release' | 'isContent'
> {
  readonly found: FoundCluster;
  /** `cluster` with the workers on hold that the adoption leaves out. */
  readonly file?: DeployInput['cluster'];
}

const ON_ANY = { anyOf: CONTROL_PLANES } as const;

/**
 * Plans the conversion of a cluster that has passed the check, or what is left of it.
 * Every step leaves a working cluster. Pure.
 */
export function planAdoption(input: AdoptionInput): {
  readonly plan: DeployPlan;
  readonly refused: readonly RefusedStep[];
} {
  const adoption = adoptionOf(input);
  const { planning, nodes, controlPlanes } = adoption;
  const { board } = planning;
  const turns = new Turns(board, { controlPlanes: servingNodes(controlPlanes.map(({ context }) => context)) });
  // These goals need the text of `/etc/hosts`, which the board no longer has after a step changes that file.
  const goals = new Map(nodes.map((node) => [node, machineGoals(adoption, node)]));
  const copies = controlPlanes.map((node) => appliedCopyOf(adoption, node));
  turns.waitFor(...planBeginning(adoption));
  turns.waitFor(planNodeList(planning, input.file ?? input.cluster, turns.needs()));
  planEndpoint(adoption, turns);
  planNewMembers(adoption, turns);
  planControlPlanes(adoption, turns);
  planOldMembers(adoption, turns);
  inGroups(turns, nodes, (node, own) => planKubelet(adoption, node, own, goals.get(node) ?? []));
  planKubeProxy(planning, turns);
  inGroups(turns, nodes, (node, own) => planBalancer(adoption, node, own));
  // No node uses its address any more, and super-admin.conf is still there.
  const needs = turns.needs();
  turns.waitFor(
    ...planKubeVip(
      planning,
      controlPlanes.map(({ context }) => context),
      () => needs,
    ),
  );
  for (const copy of copies) turns.add(copy);
  planShared(adoption, input.cluster, turns);
  turns.add({
    id: 'cluster/converted',
    title: 'record that the cluster is converted',
    on: ON_ANY,
    actions: [goal({ kind: 'adoption-state', state: 'converted' })],
  });
  return { plan: board.plan(input.desired), refused: board.refused() };
}

/** A member that is a static pod already keeps its image. */
function appliedCopyOf({ planning, etcdImage }: Adoption, { context }: AdoptedNode): Draft {
  const adopted = newVersions(planning, planning.release.images[etcdImage]);
  const { etcdTag = adopted.etcdTag } = versionsOn(planning, context);
  return copyDraft(planning, context, { ...adopted, etcdTag });
}

function adoptionOf({
  cluster,
  desired,
  snapshot,
  found,
  artifacts,
  release,
  isContent = () => false,
}: AdoptionInput): Adoption {
  const { wide } = cluster;
  const board = new DraftBoard(snapshot, 'the command rejects a cluster with a node that is down');
  const nodes = cluster.nodes.flatMap((node) =>
    found.nodes
      .filter(({ name }) => name === node.name)
      .map((own) => ({ context: contextOf(cluster, node), found: own })),
  );
  // Later defaults change what workloads may do, so an adopted cluster gets only those that it has already.
  const defaults = withAsked(NO_FEATURES, wide.defaults);
  const contexts = nodes.map(({ context }) => context);
  const ca = readAuthority(board, contexts, snapshot);
  const planning: Planning = {
    wide,
    board,
    artifacts,
    release,
    defaults,
    parts: partsOf({ wide, defaults }),
    isContent,
    ca,
    chain: chainOf({ cluster, snapshot }, ca),
    isAdopting: true,
  };
  const members = membersOf(found);
  const leads = ({ found: { name } }: (typeof nodes)[number]): number =>
    Number(members.some((member) => member.name === name && member.isLeader));
  const [key] = controlPlanesOf(found).flatMap((node) => keyOf(node) ?? []);
  return {
    planning,
    desired,
    cluster: found,
    nodes,
    controlPlanes: nodes
      .filter(({ found: { role } }) => role === 'control-plane')
      .toSorted((a, b) => leads(a) - leads(b)),
    etcdImage: etcdImageFor(etcdVersionsOf(found), release) ?? 'etcd',
    key: key && { name: key.name, readsPlainText: key.readsPlainText },
  };
}

const endpointOf = ({ wide: { endpoint } }: Planning) => text`https://${endpoint.host}:${endpoint.port}`;

/** Both changes of kube-proxy need only one restart of its pods. */
function planKubeProxy(planning: Planning, turns: Turns): void {
  const to = endpointOf(planning);
  const restartDue = { workload: KUBEADM_ADDONS['kube-proxy'].workload, digest: restartDigest([to]) };
  if (planning.wide.kubeProxyMode === 'none') return;
  turns.add({
    id: 'cluster/kube-proxy-endpoint',
    title: 'point kube-proxy to the endpoint',
    on: ON_ANY,
    actions: [goal({ kind: 'entry-server', ...PROXY_KUBECONFIG, to, restartDue })],
  });
  turns.waitFor(...planning.board.addedBy(() => planKubeProxySettings(planning, turns.needs())));
}

/** The settings for nodes that join change last, so that they never name something that does not work yet. */
function planShared({ planning, nodes, controlPlanes }: Adoption, cluster: Cluster, turns: Turns): void {
  const { board, wide, defaults } = planning;
  const documents = [
    { name: KUBEADM, document: clusterConfiguration(wide, defaults), countsAsNothing: () => false },
    { name: KUBELET, document: kubeletConfiguration(wide, defaults), countsAsNothing: kubeletZeros },
  ].flatMap((wanted) => documentChange(planning, wanted) ?? []);
  const actions = [
    ...documents.map(goal),
    goal({ kind: 'entry-server', ...CLUSTER_INFO, to: endpointOf(planning) }),
    ...appliedSettingsActions(planning),
  ];
  turns.add({
    id: 'cluster/record-settings',
    title: 'change the settings for joining nodes, and record those of the file',
    on: ON_ANY,
    actions,
  });
  board.hold(turns.needs());
  turns.waitFor(
    ...nodes.flatMap(({ context }) => [
      planTidy(planning, context),
      planNodeSettings(planning, context, []),
      planSchedulable(planning, context, []),
    ]),
  );
  const contexts = controlPlanes.map(({ context }) => context);
  turns.waitFor(
    ...board.addedBy(() =>
      planEncryption(planning, { cluster, controlPlanes: contexts, joining: [], before: turns.last() }),
    ),
  );
}

/**
 * Drafts kubewright's unit and kubeadm's files for one kubelet, and one restart. Containers keep running. After a power
 * cut, the kubelet starts with what is there. So the settings come first,
 * then the drop-in that names them, and the unit last.
 */
function planKubelet(adoption: Adoption, node: AdoptedNode, turns: Turns, goals: readonly Planned<Action>[]): void {
  const { planning } = adoption;
  const { board } = planning;
  const { context, found } = node;
  const hostId = hostIdOfNode(context);
  const write = (path: string, text: string) => {
    const now = board.read(hostId, fileKey(path));
    return goal(fileOfNode(planning, context, { path, text, mode: now?.type === 'file' ? now.mode : '644' }));
  };
  const own = goals.filter((each) => isOfKubelet(each) && each.action.kind !== 'unit');
  const isUnitFile = ({ action }: (typeof own)[number]): number =>
    Number('path' in action && action.path === KUBELET_UNIT_PATH);
  turns.add({
    id: `${found.name}/kubelet`,
    on: { hostId },
    ...restartingKubelet(context, "run the kubelet with kubewright's unit", [
      // From here on, the ledger has the unit, so that `--undo` restarts it.
      means({ kind: 'unit', unit: KUBELET_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }),
      write(
        KUBELET_CONFIG,
        nodeText({ ...wantedKubelet(planning, context), containerRuntimeEndpoint: `unix://${RUNTIME_SOCKET}` }),
      ),
      write(KUBELET_FLAGS, kubeletFlagsText(context, addressesOf(context.node).join(','))),
      // No fact shows with which kubeconfig a kubelet has started. One that runs with the new unit has the new one.
      ...serverGoals(
        board,
        context,
        KUBELET_CONF,
        isControlPlane(context) ? apiServerOf(context) : endpointServer(context),
      ),
      ...own.toSorted((a, b) => isUnitFile(a) - isUnitFile(b)),
      goal({
        kind: 'unit',
        unit: KUBELET_UNIT,
        want: 'running',
        inputs: kubeletInputs(planning.wide),
        onChange: 'restart',
      }),
    ]),
  });
}
