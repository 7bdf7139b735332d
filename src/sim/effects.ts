import { lackingImages } from '../actions/kinds/images.ts';
import type { Action, ActionByKind, ActionKind } from '../actions/action.ts';
import { DRIFTED_EXIT } from '../actions/kind.ts';
import { kindOf } from '../actions/kinds.ts';
import { TOKEN_DESCRIPTION } from '../actions/kinds/tokens.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../facts/kubelet-addresses.ts';
import { ADMIN_CONF, manifestPath, STATIC_PODS } from '../facts/kubernetes-paths.ts';
import type { View } from '../facts/snapshot.ts';
import { isUninitialized } from '../model/cloud-provider.ts';
import { known } from '../plan/fact.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { INIT_MARK, JOIN_MARK } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';
import { asksCluster } from './asks-cluster.ts';
import { awaitRollout, changedWorkloads, outdate, replaceOldPods } from './daemon-set-effects.ts';
import { programVersions } from './encode-host.ts';
import { resetPhases } from './kubeadm-reset.ts';
import { readKubeadmDocuments, parseYamlOnce, type ClusterDocument } from './kubeadm-documents.ts';
import { writeEtcdManifest, writeManifests } from './kubeadm-files.ts';
import { foundingEffects, startFounder } from './founding-effects.ts';
import { initPhases, type Phase } from './kubeadm-init.ts';
import { joinPhases } from './kubeadm-join.ts';
import { noteAction } from './ledger-entries.ts';
import { appliedObjects } from './applied-objects.ts';
import { caEffects } from '../operations/keys/testing/ca-effects.ts';
import { certificateEffects } from './certificate-effects.ts';
import { etcdEffects } from '../operations/backup/testing/etcd-effects.ts';
import { restoreEffects } from './restore-effects.ts';
import { keyEffects } from './key-effects.ts';
import { saKeyEffects } from '../operations/keys/testing/sa-key-effects.ts';
import { resetEffects } from './reset-effects.ts';
import { awaitOn, awaitTruth, runPhases, whileDown } from './run-phases.ts';
import type { SimCluster } from './sim-cluster.ts';
import { noteClaim } from './sim-ledger.ts';
import type { SimWorld } from './sim-world.ts';
import { setAsideEffects } from './set-aside-effects.ts';
import { expectNewServers, upgradeEffects } from './upgrade-effects.ts';
import { ScriptFailed, textOf, type Effect, type Work } from './work.ts';
import { obstacleToStart, systemEffects } from './system-effects.ts';
import { rebootEffects } from '../operations/reboot/testing/reboot-effects.ts';
import { adoptionEffects } from '../operations/adopt/testing/adoption-effects.ts';
import { renewalEffects } from '../operations/keys/testing/renewal-effects.ts';
import { recoveryEffects } from '../operations/backup/testing/recovery-effects.ts';
import { notePlugin, pluginReady } from './plugin-effects.ts';
import { stepCheckEffects } from './step-check-effects.ts';
import { foreign } from '../model/foreign.ts';
import { OWN_CONFIG_MAP } from '../facts/adoption/adoption-state.ts';
import { NODE_SERVICES } from '../facts/node-services.ts';
import { damageIn, repairEffects } from './repair-effects.ts';
import { dnsCacheEffects } from './dns-cache-effects.ts';

/**
 * Effects that `predict` cannot describe: file contents, kubeadm's side effects, and waiting.
 * All other kinds do what they predict.
 */
const effects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  ...resetEffects,
  ...adoptionEffects,
  file: (action, work) => {
    const { path, mode, owner, content } = action;
    const text = textOf(content, work);
    const predicted = viewAfter(action, work).host;
    const fact = predicted.state === 'known' ? predicted.value.files[path] : undefined;
    if (fact?.type === 'file' && fact.sha256 !== sha256(text)) throw new Error(`${path} is not what was predicted`);
    work.machine.write(path, text, { mode, owner });
  },
  absent: ({ path }, { machine }) => machine.remove(path),
  ...systemEffects,
  ...stepCheckEffects,
  ...dnsCacheEffects,
  ...repairEffects,
  'authors-recorded': ({ entries }, { world, machine }) => {
    const own = world.cluster?.configMaps[OWN_CONFIG_MAP];
    if (world.cluster === undefined || own === undefined || !world.isServing(machine)) return;
    const time = new Date(world.clock.now()).toISOString().replace(/\.\d+/, '');
    const author = foreign(`${time} ${machine.lock?.owner.split(' pid ')[0]}`);
    const recorded = { ...own, ...Object.fromEntries(entries.map((entry) => [entry, author])) };
    world.cluster.configMaps = { ...world.cluster.configMaps, [OWN_CONFIG_MAP]: recorded };
  },
  ...rebootEffects,
  'reboots-noted': changeCluster,
  'entry-recorded': changeCluster,
  ...caEffects,
  ...saKeyEffects,
  ...certificateEffects,
  ...renewalEffects,
  ...etcdEffects,
  ...keyEffects,
  ...upgradeEffects,
  ...setAsideEffects,
  ...recoveryEffects,
  'addons-upgraded': (action, work) => {
    if (!action.isRollback) expectNewServers(work.world);
    asPredicted(action, work);
    return replaceOldPods(work, Object.keys(action.images));
  },
  ...restoreEffects,
  mode: ({ path, mode }, { machine }) => {
    const now = machine.file(path);
    if (now.type !== 'file' && !machine.directories.has(path)) throw new ScriptFailed(`chmod: cannot access '${path}'`);
    machine.put({ [path]: now.type === 'file' ? { ...now, mode } : { type: 'directory', mode, owner: 'root:root' } });
  },
  program: (action, work) => {
    const { blobs, store } = work.machine;
    programVersions.set(action.blob.sha256, action.version);
    if (blobs.delete(action.blob.sha256)) store.add(action.blob.sha256);
    if (!store.has(action.blob.sha256)) throw new ScriptFailed(`${action.path} is neither uploaded nor in the store`);
    const { machine } = work;
    machine.versions = { ...machine.versions, [action.path]: action.version };
    asPredicted(action, work);
  },
  images: async (action, work) => {
    if (!work.machine.blobs.has(action.blob.sha256)) throw new ScriptFailed(`${action.archive} is not uploaded`);
    if (damageIn.get(work.world)?.faults.get(work.machine.name)?.of === NODE_SERVICES.containerd)
      throw new ScriptFailed('ctr: unknown service containerd.services.leases.v1.Leases');
    const { images } = work.machine.facts;
    const lost = action.present?.find((name) => images.state !== 'known' || images.value[name] === undefined);
    if (lost !== undefined) throw new ScriptFailed(`ctr: image "${lost}": not found`);
    for (const image of lackingImages(action)) {
      await work.pause();
      asPredicted({ ...action, images: [image] }, work);
    }
    work.machine.blobs.delete(action.blob.sha256);
  },
  unit: async (action, work) => {
    asPredicted({ ...action, want: 'enabled' }, work);
    await work.pause();
    if (action.want === 'running') work.machine.start(action.unit);
    const obstacle = action.staysUp === true ? obstacleToStart(work, action.unit) : undefined;
    if (obstacle !== undefined) throw new ScriptFailed(obstacle);
  },
  ...foundingEffects,
  'kubeadm-init': (action, work) => {
    const documents = readKubeadmDocuments(textOf(action.config, work), action.etcdImage);
    const phases = initPhases(work.world, work.machine, documents);
    if (action.founder !== undefined) return startFounder(work, phases, action);
    return kubeadm(work, INIT_MARK, { what: 'init', node: action.node, phases });
  },
  'kubeadm-join': (action, work) =>
    kubeadm(work, JOIN_MARK, {
      what: 'join',
      node: action.node,
      phases: joinPhases(work.world, work.machine, readKubeadmDocuments(textOf(action.config, work), action.etcdImage)),
    }),
  'kubeadm-manifest': ({ component, config }, work) => {
    const { machine } = work;
    const { own, shared } = readKubeadmDocuments(textOf(config, work));
    const document = parseYamlOnce<ClusterDocument>(shared['ClusterConfiguration'] ?? '');
    if (machine.has(manifestPath(component))) return;
    if (component === 'etcd') writeEtcdManifest(machine, own, { document, others: [] });
    else writeManifests(machine, own, document, [component]);
  },
  'node-registered': ({ node }, { world, machine }) => {
    if (world.cluster?.nodes[node] === undefined) machine.start(KUBELET_UNIT);
  },
  'kubeadm-reset': async (action, work) => {
    if (!work.machine.has(INIT_MARK) && !work.machine.has(JOIN_MARK))
      throw new ScriptFailed(`${action.node} has joined since the plan was made`, DRIFTED_EXIT);
    if (action.endsCluster && work.machine.text(INIT_MARK).startsWith('started'))
      throw new ScriptFailed('the control plane has started since the plan was made', DRIFTED_EXIT);
    await runPhases(work, resetPhases(work.world, work.machine, action));
    work.world.done('reset', action.node);
  },
  'endpoint-absent': ({ address }, work) => awaitTruth(work, 60, ({ apiEndpoints }) => !apiEndpoints.includes(address)),
  'member-absent': (action, work) => {
    const { world } = work;
    const cluster = ownCluster(work);
    const gone = cluster.members.filter(({ name, peerURL }) => name === action.node || peerURL === action.peerURL);
    for (const member of gone) {
      if (!member.isLearner && !world.hasQuorum(member))
        world.violations.push(`etcd loses its quorum with the member of ${action.node}`);
      cluster.members = cluster.members.filter(({ id }) => id !== member.id);
      world.done('member removed', action.node);
    }
  },
  objects: (action, work) => {
    const cluster = ownCluster(work);
    asPredicted(action, work);
    appliedObjects(cluster, textOf([action.objects], work));
  },
  'token-generate': ({ slot }, { world, provide }) => provide(slot, newToken(world)),
  'token-create': ({ slot }, work) => {
    const cluster = ownCluster(work);
    const token = newToken(work.world);
    cluster.tokens = [...cluster.tokens, { id: token.split('.')[0] ?? '', token, description: TOKEN_DESCRIPTION }];
    work.provide(slot, token);
  },
  'read-files': ({ files, pin }, { machine, provide }) => {
    for (const { path, slot } of files) {
      if (!machine.has(path)) throw new ScriptFailed(`${path}: No such file`);
      provide(slot, machine.text(path));
    }
    if (pin !== undefined) provide(pin.slot, `sha256:${sha256(machine.text(pin.path))}`);
  },
  'place-secret': ({ path, slot }, work) =>
    work.machine.write(path, textOf([{ ...slot, type: 'text' }], work), { mode: '600' }),
  'nodes-ready': ({ nodes, deadlineSeconds }, work) =>
    awaitTruth(work, deadlineSeconds, (cluster) => nodes.every((name) => cluster.nodes[name]?.isReady === true)),
  'node-initialized': ({ node, deadlineSeconds }, work) =>
    awaitTruth(work, deadlineSeconds, ({ nodes }) => nodes[node] !== undefined && !isUninitialized(nodes[node])),
  'kubelet-settings': async (action, work) => {
    await rewrite(action, work, () => work.machine.start(KUBELET_UNIT));
    if (!work.machine.isRunning(KUBELET_UNIT))
      throw new ScriptFailed(`${action.node} did not become Ready with the new settings of its kubelet`);
  },
  'component-settings': (action, work) => {
    const { component } = action;
    const write = async (): Promise<void> => {
      await rewrite(action, work, () => takeQuota(work));
      const crashes = STATIC_PODS.some((pod) => pod === component && work.machine.crashes(pod));
      if (crashes) throw new ScriptFailed(`${component} does not work. It says: panic`);
    };
    return component === 'etcd' || component === 'kube-apiserver' ? whileDown(work, component, write) : write();
  },
  'kubelet-certificate': ({ deadlineSeconds }, work) =>
    awaitOn(work, deadlineSeconds, () => work.machine.has(KUBELET_SERVING_CERTIFICATE)),
  'plugin-ready': pluginReady,
  'rolled-out': ({ workload, deadlineSeconds }, work) => awaitRollout(work, workload, deadlineSeconds),
  'api-clients-restarted': ({ workloads }, work) => {
    outdate(work.world, workloads);
    return replaceOldPods(work, workloads);
  },
};

function takeQuota({ world, machine }: Work): void {
  const member = world.memberOf(machine);
  const [, quota] = /--quota-backend-bytes=(\d+)/.exec(machine.text(manifestPath('etcd'))) ?? [];
  if (member?.database !== undefined && quota !== undefined)
    world.cluster?.change(member, { database: { ...member.database, quotaBytes: Number(quota) } });
}

type Rewriting = Pick<ActionByKind['kubelet-settings'], 'path' | 'content' | 'was'> & {
  readonly raisesEtcdTo?: string;
};

/** Writes a file of kubeadm and starts the program that reads it. */
async function rewrite({ path, content, was, raisesEtcdTo }: Rewriting, work: Work, start: () => void): Promise<void> {
  const { machine, world, pause } = work;
  const [before, now] = [machine.text(path), machine.file(path)];
  if (now.type !== 'file' || sha256(before) !== was.sha256)
    throw new ScriptFailed(`${path}: found ${sha256(before)}`, DRIFTED_EXIT);
  const text = textOf([content], work);
  // A member that does not start raises no cluster version, and the action itself restores it.
  if (raisesEtcdTo !== undefined && world.obstacleTo(text) !== undefined)
    throw new ScriptFailed(`${world.obstacleTo(text)}`);
  if (machine.rollback === undefined && raisesEtcdTo === undefined)
    throw new TypeError(`${path} changes without a rollback`);
  machine.write(path, text, now);
  await pause();
  start();
  const obstacle = world.obstacleTo(text);
  if (obstacle !== undefined) throw new ScriptFailed(obstacle);
}

/** Performs the action in the world, after writing to the ledger. Throws `ScriptFailed` if its script would fail. */
export async function perform(action: Action, work: Work): Promise<void> {
  if (action.kind === 'file') expectUnchanged(action, work);
  noteAction(action, work);
  notePlugin(action, work);
  const effect = effects[action.kind] as Effect<Action> | undefined;
  await (effect ?? asPredicted)(action, work);
}

/** Throws if the file has changed since the plan was made. */
function expectUnchanged({ path, was, followsPackages }: ActionByKind['file'], { machine }: Work): void {
  const now = machine.file(path);
  const found = now.type === 'file' ? now.sha256 : now.type;
  if ('hidden' in was || 'link' in was || followsPackages === true) return;
  if (found !== ('absent' in was ? 'absent' : was.sha256))
    throw new ScriptFailed(`${path}: found ${found}`, DRIFTED_EXIT);
}

function viewAfter(action: Action, { world, machine }: Work): View {
  return kindOf(action).predict({ host: known(machine.facts), cluster: world.clusterVia(machine) });
}

/** Actions that change the cluster ask the API server on their own machine. */
function asPredicted(action: Action, work: Work): void {
  if (asksCluster(action, known(work.machine.facts))) return changeCluster(action, work);
  const { host } = viewAfter(action, work);
  if (host.state === 'known') work.machine.facts = host.value;
}

/** Changes the objects as predicted. Only separate kinds change etcd members. */
function changeCluster(action: Action, work: Work): void {
  const cluster = ownCluster(work);
  if (cluster.members.some(({ alarms = [] }) => alarms.length > 0))
    throw new ScriptFailed('etcdserver: mvcc: database space exceeded');
  if (action.kind === 'node-drained' && !(action.node in cluster.nodes) && action.mayVanish !== true)
    throw new ScriptFailed(`nodes "${action.node}" not found`);
  if (action.kind === 'node-absent' && action.node in cluster.nodes) work.world.done('node deleted', action.node);
  const { cluster: after } = viewAfter(action, work);
  if (after.state !== 'known') return;
  const { nodes, configMaps, workloads, services = [], dnsAddress, bootstrapTokens, addonRecords = {} } = after.value;
  if (work.world.daemonPodMs > 0) outdate(work.world, changedWorkloads(cluster.workloads, workloads));
  const left = new Set(bootstrapTokens.map(({ id }) => id));
  Object.assign(cluster, {
    nodes,
    configMaps,
    workloads,
    services,
    dnsAddress,
    addonRecords,
    isClusterInfoPrivate: after.value.isClusterInfoPrivate === true,
    tokens: cluster.tokens.filter(({ id }) => left.has(id)),
  });
}

function ownCluster({ world, machine }: Work): SimCluster {
  if (world.cluster === undefined || !machine.has(ADMIN_CONF) || !world.isServing(machine))
    throw new ScriptFailed('the connection to the server was refused');
  return world.cluster;
}

function newToken(world: SimWorld): string {
  const id = world.nextId();
  return `${id.padStart(6, '0')}.${id.padStart(16, '0')}`;
}

interface Kubeadm {
  readonly what: 'init' | 'join';
  readonly node: string;
  readonly phases: readonly Phase[];
}

async function kubeadm(work: Work, mark: string, { what, node, phases }: Kubeadm): Promise<void> {
  work.machine.write(mark, '', { mode: '644' });
  await runPhases(work, phases);
  noteClaim(work.machine, work.world.name);
  work.world.done(what, node);
  await work.pause();
  work.machine.remove(mark);
}
