import { posix } from 'node:path';
import type { ActionByKind } from '../actions/action.ts';
import { DRIFTED_EXIT } from '../actions/kind.ts';
import { NEW_ENCRYPTION_FILE, NEW_KEYS_DIR } from '../actions/kinds/cluster-keys.ts';
import { REISSUED_FILES } from '../actions/kinds/founding-shell.ts';
import { foundingText, parseFounding } from '../facts/founding-record.ts';
import { ETCD_DATA, KUBELET_CLIENT_CERTIFICATE, PKI_DIR, SHARED_PKI_FILES } from '../facts/kubernetes-paths.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { ENCRYPTION_CONFIG, INIT_MARK } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';
import { readKubeadmDocuments } from './kubeadm-documents.ts';
import { refuseRemains, type Phase } from './kubeadm-init.ts';
import { encryptionTextOf, pkiText } from './pki-texts.ts';
import { awaitOn, runPhases } from './run-phases.ts';
import { hasServed, SimCluster, type SimMember } from './sim-cluster.ts';
import { noteClaim } from './sim-ledger.ts';
import type { SimWorld } from './sim-world.ts';
import { ScriptFailed, textOf, type Effect, type Work } from './work.ts';

/** etcd derives its IDs from the list of members, so data with the same list belongs to the same cluster. */
function clusterWith(world: SimWorld, node: string, listed: readonly string[]): SimCluster {
  const { cluster } = world;
  if (cluster?.members.some(hasServed) === true) world.violations.push(`${node} begins a second etcd cluster`);
  else if (cluster?.members.map(({ name, peerURL }) => `${name}=${peerURL}`).join() === listed.join()) return cluster;
  const members = listed.map((entry): SimMember => {
    const [name = '', peerURL = ''] = entry.split('=');
    return { id: world.nextId(), name, peerURL, clientURL: '', isLearner: false };
  });
  const [first] = members;
  if (first === undefined) throw new ScriptFailed('--initial-cluster is empty');
  return Object.assign(new SimCluster(`uid-${first.id}`, first), { members });
}

/** Effects of the actions that prepare a new cluster. */
export const foundingEffects = {
  'cluster-keys': ({ files, pin, ca }, work) => {
    const series = work.world.nextId();
    const textAt = (path: string): string => {
      if (path === NEW_ENCRYPTION_FILE) return encryptionTextOf(work.machine.name);
      const file = posix.relative(NEW_KEYS_DIR, path);
      const given = { 'ca.crt': ca?.certificate, 'ca.key': ca?.key }[file];
      return given === undefined ? pkiText(file, series) : textOf([given], work);
    };
    for (const { path, slot } of files) work.provide(slot, textAt(path));
    if (pin !== undefined) work.provide(pin.slot, `sha256:${sha256(textAt(pin.path))}`);
  },
  'etcd-founded': async ({ node, members }, { machine, world, pause }) => {
    if (machine.etcdMemberId !== undefined) throw new ScriptFailed(`${ETCD_DATA} is not empty`, DRIFTED_EXIT);
    machine.write(INIT_MARK, '', { mode: '644' });
    await pause();
    world.cluster = clusterWith(world, node, members);
    machine.makeDirectory(ETCD_DATA);
    machine.etcdMemberId = world.cluster.members.find(({ name }) => name === node)?.id;
  },
  'founder-prepared': async ({ config, members, fixed }, work) => {
    const { own } = readKubeadmDocuments(textOf(config, work));
    await runPhases(work, [{ name: 'preflight', run: () => refuseRemains(work.machine, own.ignored) }]);
    work.machine.write(INIT_MARK, foundingText({ stage: 'prepared', members, fixed }), { mode: '644' });
  },
} as const satisfies {
  readonly [K in 'cluster-keys' | 'etcd-founded' | 'founder-prepared']: Effect<ActionByKind[K]>;
};

/** An early founder with a patch for kube-proxy runs these after the others. */
const LAST_WITH_PATCH = ['upload-config', 'addon/kube-proxy'];
const SKIPPED_BY = {
  early: ['preflight'],
  late: ['preflight', 'upload-config', 'bootstrap-token', 'addon/coredns', 'addon/kube-proxy'],
} as const;
const SHARED_KEYS = [...SHARED_PKI_FILES.map((file) => `${PKI_DIR}/${file}`), ENCRYPTION_CONFIG];
/** kubeadm's limit for the first answer of the API server. */
const API_SECONDS = 60;

/** Members with other keys would reject each other, and kubeadm would make the keys that are missing. */
function expectSameKeys({ world, machine }: Work): void {
  const others = [...world.machines.values()].filter((other) => world.memberOf(other) !== undefined);
  for (const other of others.filter((each) => SHARED_KEYS.some((path) => each.text(path) !== machine.text(path))))
    world.violations.push(`${machine.name} starts while ${other.name} lacks its keys`);
}

/** `kubeadm init` on a prepared founder, which waits for a quorum of the others. */
export async function startFounder(
  work: Work,
  all: readonly Phase[],
  { founder = 'early', kubeProxyPatch }: ActionByKind['kubeadm-init'],
): Promise<void> {
  const { world, machine } = work;
  const record = parseFounding(machine.text(INIT_MARK));
  if (record === undefined || machine.etcdMemberId === undefined)
    throw new ScriptFailed('the machine is no longer prepared for this cluster', DRIFTED_EXIT);
  machine.write(INIT_MARK, foundingText({ ...record, stage: 'started' }), { mode: '644' });
  expectSameKeys(work);
  machine.stop(KUBELET_UNIT);
  machine.remove(...REISSUED_FILES.filter((path) => machine.has(path)), KUBELET_CLIENT_CERTIFICATE);
  const isLast = ({ name }: Phase): number => Number(kubeProxyPatch !== undefined && LAST_WITH_PATCH.includes(name));
  const phases = all
    .filter(({ name }) => SKIPPED_BY[founder].every((skipped) => skipped !== name))
    .toSorted((one, other) => isLast(one) - isLast(other));
  const wait = phases.findIndex(({ name }) => name === 'wait-control-plane');
  await runPhases(work, phases.slice(0, wait));
  await awaitOn(work, API_SECONDS, () => world.isServing(machine));
  await runPhases(work, phases.slice(wait + 1));
  noteClaim(machine, world.name);
  await work.pause();
  machine.remove(INIT_MARK);
}
