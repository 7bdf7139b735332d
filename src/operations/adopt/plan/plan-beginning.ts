import type { Action } from '../../../actions/action.ts';
import { etcdAuthorityOf, keyHoldersOf, serversOf } from '../../../adoptable/plan/etcd-move.ts';
import { balancersOf, etcdFolderOf, getsEtcdPod, hasEtcdUnit } from '../../../adoptable/plan/found-cluster.ts';
import { isOfKubelet } from '../../../adoptable/plan/wanted-kubelet.ts';
import {
  ADOPTED_REMARK,
  EARLIER_ENDPOINT_REMARK,
  type AdoptionRecord,
} from '../../../facts/adoption/adoption-record.ts';
import { adoptionStateKey } from '../../../facts/adoption/adoption-state.ts';
import { encryptionFactsKey } from '../../../facts/keys.ts';
import { ETCD_DATA, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { systemOf } from '../../../model/cluster.ts';
import { PLAIN_TEXT } from '../../../model/encryption-config.ts';
import { slotId, toHostId, type Planned, type Slot } from '../../../plan/plan.ts';
import { after, type StepHandle } from '../../../planners/board/step-handle.ts';
import { CONTROL_PLANES, goal, means } from '../../../planners/board/step-types.ts';
import { phaseConfiguration } from '../../../planners/documents/kubeadm-node.ts';
import { clusterConfiguration } from '../../../planners/documents/kubeadm-shared.ts';
import { nodeText } from '../../../planners/documents/shared-text.ts';
import { endpointsIn, HOSTS_FILE, withLocalhost } from '../../../planners/files/system.ts';
import { fileOfNode } from '../../../planners/machine/file-of-node.ts';
import { checksLogin, keepingLogin } from '../../../planners/machine/keeping-login.ts';
import { actionsOrObstacle } from '../../../planners/machine/prepare-actions.ts';
import { imageActions } from '../../../planners/machine/prepare.ts';
import { withOwnLines } from '../../../planners/machine/settings/hosts.ts';
import { artifactRef, blobOf } from '../../../planners/planning/artifact-refs.ts';
import {
  artifactsOf,
  hostIdOfNode,
  isControlPlane,
  traitsOf,
  type Planning,
} from '../../../planners/planning/planning.ts';
import { kubeconfigsOf } from '../../../rules/control-plane/node-credentials.ts';
import { ENCRYPTION_CONFIG } from '../../../shell/remote-paths.ts';
import { ETCD_WORK_DIR } from '../actions/etcd-certificates.ts';
import type { AdoptedNode, Adoption } from './adoption.ts';

/** The key for Secrets that the API servers use already. It passes through the workstation's memory. */
export const KEY_SLOT: Slot<'text'> = {
  slot: slotId('adopted-encryption-key'),
  type: 'text',
  secret: true,
  shown: 'key that encrypts Secrets',
};

/** The goals of a deployment on this machine. The check has rejected machines that kubewright cannot prepare. */
export function machineGoals({ planning }: Adoption, { context }: AdoptedNode): readonly Planned<Action>[] {
  const actions = actionsOrObstacle(planning, context);
  if (typeof actions === 'string')
    throw new Error(`${context.node.name} has passed the check of an adoption, but ${actions}`);
  return actions;
}

/**
 * Drafts everything that only adds files, then the backup, then the mark in the cluster. Nothing restarts.
 * Returns the steps that all later ones need.
 */
export function planBeginning(adoption: Adoption): readonly StepHandle[] {
  const { planning, cluster, nodes, controlPlanes } = adoption;
  const { board } = planning;
  const machines: (MachineSteps & { readonly name: string })[] = [];
  for (const node of nodes) {
    const first = machines.find(({ isRisky }) => isRisky)?.machine;
    machines.push({ name: node.found.name, ...planMachine(adoption, node, first) });
  }
  const certificates = planEtcdCertificates(adoption, new Map(machines.map(({ name, machine }) => [name, machine])));
  const prepared = [...machines.flatMap(({ machine, images }) => [machine, images]), ...certificates];
  const first = controlPlanes.find(({ found }) => found.etcd !== 'joins') ?? controlPlanes[0];
  const [server] = first?.found.etcd === 'joins' ? serversOf(cluster) : [];
  // A later snapshot would replace the one with the old layout.
  const saved =
    first !== undefined && board.read(undefined, adoptionStateKey) === 'none'
      ? board.addMeans({
          id: `${first.found.name}/save-etcd`,
          title: 'back up etcd and the keys',
          on: { hostId: hostIdOfNode(first.context) },
          needs: after(...prepared),
          actions: [
            means({
              kind: 'etcd-saved',
              node: first.found.name,
              name: 'before-adoption',
              ...(server !== undefined && { server }),
            }),
          ],
        })
      : undefined;
  const actions = [goal({ kind: 'adoption-state', state: 'begun' })];
  return [
    ...prepared,
    board.add({
      id: 'cluster/begin-adoption',
      title: 'keep the old shared settings',
      on: { anyOf: CONTROL_PLANES },
      needs: after(saved),
      actions,
    }),
  ];
}

interface MachineSteps {
  readonly machine: StepHandle;
  readonly images: StepHandle;
  /** The step can lock kubewright out, so the machines after the first such one wait for it. */
  readonly isRisky: boolean;
}

function planMachine(adoption: Adoption, node: AdoptedNode, first: StepHandle | undefined): MachineSteps {
  const { planning } = adoption;
  const { context, found } = node;
  const on = { hostId: hostIdOfNode(context) };
  const own = machineGoals(adoption, node).flatMap((each) =>
    isOfKubelet(each) ? [] : [withAdoptedHosts(planning, node, each)],
  );
  const guarded = keepingLogin(planning, context, own);
  const images = [...imageActions(planning, context), ...laterEtcd(adoption, node)];
  const actions = [
    recordGoal(adoption, node),
    ...adoptedFolders(node),
    ...guarded,
    ...keyGoals(adoption, node),
    pinning(images),
  ];
  const machine = planning.board.add({
    id: `${found.name}/prepare`,
    title: 'record the old layout, and prepare the machine',
    on,
    needs: after(first),
    actions,
  });
  return {
    machine,
    isRisky: checksLogin(guarded),
    images: planning.board.add({
      id: `${found.name}/images`,
      title: 'import images',
      on,
      needs: after(machine),
      actions: images,
    }),
  };
}

/** Only an import pins images, and a node that has them all gets no import. Later steps need these images too. */
function pinning(imports: readonly Planned<Action>[]): Planned<Action> {
  const images = imports.flatMap(({ action }) => (action.kind === 'images' ? action.images : []));
  return means({ kind: 'images-pinned', images: images.map(({ name }) => name) });
}

/**
 * Marks `/etc/hosts` as that of an adopted node.
 * It keeps another name of the endpoint from `audit --fix`, because kubelets use that until their turn.
 */
function withAdoptedHosts(
  planning: Planning,
  { context, found }: AdoptedNode,
  planned: Planned<Action>,
): Planned<Action> {
  const { endpoint } = planning.wide;
  const now = found.host.files[HOSTS_FILE];
  if (planned.action.kind !== 'file' || planned.action.path !== HOSTS_FILE || now?.type !== 'file') return planned;
  const { text = '' } = now;
  if (text.includes(ADOPTED_REMARK)) return planned;
  const earlier = endpointsIn(text).flatMap((name) =>
    name === endpoint.host ? [] : [`127.0.0.1 ${name} ${EARLIER_ENDPOINT_REMARK}`],
  );
  return goal(
    fileOfNode(planning, context, {
      path: HOSTS_FILE,
      mode: now.mode,
      text: withOwnLines(withLocalhost([text.trimEnd(), ADOPTED_REMARK, ...earlier].join('\n')), context),
    }),
  );
}

function recordGoal({ planning, desired }: Adoption, { found }: AdoptedNode): Planned<Action> {
  const servers = kubeconfigsOf(found.role).map((path) => [path, found.host.kubeconfigs[path]?.server ?? ''] as const);
  const hosts = found.host.files[HOSTS_FILE];
  const [endpoint] = endpointsIn(hosts?.type === 'file' ? (hosts.text ?? '') : '');
  const record: AdoptionRecord = {
    desired,
    endpoint,
    servers: Object.fromEntries(servers),
    hadEtcdUnit: hasEtcdUnit(found) || found.etcd === 'leaves',
    etcd: found.etcd,
  };
  const ofControlPlane = (['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'] as const)
    .map(manifestPath)
    .filter((path) => found.survey.texts.has(path));
  return goal({
    kind: 'adoption-begun',
    record: planning.board.texts.add(`${JSON.stringify(record, undefined, 2)}\n`),
    manifests: [...ofControlPlane, ...balancersOf(found)],
  });
}

/** The same key in kubewright's file. A later round may have changed that file since. */
function keyGoals({ planning, key }: Adoption, { context }: AdoptedNode): readonly Planned<Action>[] {
  if (
    key === undefined ||
    !isControlPlane(context) ||
    planning.board.read(hostIdOfNode(context), encryptionFactsKey)?.digest !== ''
  )
    return [];
  return [
    goal({
      kind: 'encryption-keys',
      path: ENCRYPTION_CONFIG,
      keys: [key.name, ...(key.readsPlainText ? [PLAIN_TEXT] : [])],
      given: { name: key.name, slot: KEY_SLOT },
    }),
  ];
}

function laterEtcd({ planning, etcdImage }: Adoption, { context, found }: AdoptedNode): readonly Planned<Action>[] {
  if (etcdImage !== 'etcd-bridge' || !getsEtcdPod(found)) return [];
  const ref = artifactRef(artifactsOf(planning, context), 'images-etcd-bridge');
  return [
    goal({
      kind: 'images',
      archive: ref.name,
      blob: blobOf(ref),
      images: ref.images,
      ...(planning.wide.pull !== undefined && { isPulled: true as const }),
    }),
  ];
}

const OF_CONTAINERD = ['lost+found', 'io.containerd.*', 'tmpmounts'];
const OF_KUBELET = [
  'lost+found',
  'pods',
  'plugins*',
  'pod-resources',
  'device-plugins',
  'checkpoints',
  'image_manager',
  '*_state',
];

/** Records the folders that the node's removal must empty, and gives the data of etcd its usual path. */
function adoptedFolders({ context, found }: AdoptedNode): readonly Planned<Action>[] {
  const { containerdDataDir, kubeletDataDir } = systemOf(context.node);
  const hasMember = found.etcd !== 'joins';
  const folder = hasMember ? etcdFolderOf(found) : context.wide.etcdDataDir;
  const recorded = (path: string | undefined, only: readonly string[]): readonly Planned<Action>[] =>
    path === undefined ? [] : [means({ kind: 'data-folder', path, only })];
  return [
    ...recorded(containerdDataDir, OF_CONTAINERD),
    ...recorded(kubeletDataDir, OF_KUBELET),
    ...(folder === undefined || folder === ETCD_DATA ? [] : [goal({ kind: 'etcd-folder', folder, hasMember })]),
  ];
}

const CA_KEY_SLOT: Slot<'text'> = {
  slot: slotId('adopted-etcd-ca-key'),
  type: 'text',
  secret: true,
  shown: "key of etcd's CA",
};

/**
 * Drafts kubeadm's certificates for etcd from the old CA.
 * Control planes without a member lack its key, and get it through the workstation's memory.
 */
function planEtcdCertificates(
  { planning, cluster, controlPlanes }: Adoption,
  prepared: ReadonlyMap<string, StepHandle>,
): readonly StepHandle[] {
  const { board, wide, defaults } = planning;
  const { authority, authorityKey } = etcdAuthorityOf(cluster);
  const holders = keyHoldersOf(cluster);
  const [holder] = holders;
  const read =
    holder &&
    board.offerMeans({
      id: `${holder.name}/read-etcd-ca`,
      title: "read the key of etcd's CA",
      on: { hostId: toHostId(holder.name) },
      actions: [
        means({
          kind: 'read-files',
          title: "the key of etcd's CA",
          files: [{ path: authorityKey, slot: CA_KEY_SLOT }],
        }),
      ],
    });
  return controlPlanes.flatMap(({ context, found }) => {
    const traits = traitsOf(planning, context);
    if (!getsEtcdPod(found) || traits === undefined) return [];
    const given = holders.includes(found) ? undefined : read;
    const documents = [
      phaseConfiguration(context, traits),
      { ...clusterConfiguration(wide, defaults), certificatesDir: ETCD_WORK_DIR },
    ];
    const config = board.texts.add(documents.map(nodeText).join('---\n'));
    return board.add({
      id: `${found.name}/etcd-certificates`,
      title: 'issue certificates for etcd',
      on: { hostId: hostIdOfNode(context) },
      needs: after(prepared.get(found.name), given),
      actions: [
        goal({
          kind: 'etcd-certificates',
          authority,
          authorityKey: given === undefined ? authorityKey : CA_KEY_SLOT,
          config,
        }),
      ],
    });
  });
}
