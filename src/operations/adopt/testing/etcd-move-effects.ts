import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import { DRIFTED_EXIT } from '../../../actions/kind.ts';
import { ETCD_DATA, PKI_DIR, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { ETCD_MOVE_MARK } from '../../../shell/adoption-paths.ts';
import { parseYamlOnce, readKubeadmDocuments, type ClusterDocument } from '../../../sim/kubeadm-documents.ts';
import { writeEtcdManifest } from '../../../sim/kubeadm-files.ts';
import type { SimCluster } from '../../../sim/sim-cluster.ts';
import { etcdServersOf } from '../../../sim/sim-world.ts';
import { ScriptFailed, textOf, type Effect, type Work } from '../../../sim/work.ts';

type NewMember = Pick<ActionByKind['etcd-joined'], 'peerURL' | 'servers'>;

function clusterAt({ world, machine }: Work, { servers }: NewMember): SimCluster {
  const hasLogin = machine.has(`${PKI_DIR}/etcd/healthcheck-client.crt`);
  if (world.cluster === undefined || !hasLogin || !world.answersAt(servers) || !world.hasQuorum())
    throw new ScriptFailed('context deadline exceeded');
  return world.cluster;
}

async function giveUp(member: NewMember, work: Work): Promise<void> {
  const { machine, pause } = work;
  const cluster = clusterAt(work, member);
  if (cluster.members.some(({ peerURL, isLearner }) => peerURL === member.peerURL && !isLearner))
    throw new ScriptFailed('the member has a vote by now', DRIFTED_EXIT);
  cluster.members = cluster.members.filter(({ peerURL }) => peerURL !== member.peerURL);
  await pause();
  machine.remove(manifestPath('etcd'));
  await pause();
  machine.emptyDirectory(ETCD_DATA);
  await pause();
  machine.remove(ETCD_MOVE_MARK);
}

/** etcd has one learner at most, and takes it only while all voters are connected. */
async function addLearner(member: NewMember, work: Work): Promise<void> {
  const { world, machine, pause } = work;
  const cluster = clusterAt(work, member);
  if (
    cluster.members.some(({ peerURL }) => peerURL === member.peerURL) ||
    machine.etcdMemberId !== undefined ||
    machine.has(manifestPath('etcd'))
  )
    throw new ScriptFailed('this node has an etcd member already, or its data or manifest', DRIFTED_EXIT);
  machine.write(ETCD_MOVE_MARK, '');
  await pause();
  if (cluster.members.some((other) => other.isLearner || !world.isAlive(other)))
    world.violations.push(`${machine.name} asks for a member while etcd cannot take one`);
  cluster.members = [
    ...cluster.members,
    { id: world.nextId(), name: '', peerURL: member.peerURL, clientURL: '', isLearner: true },
  ];
  await pause();
}

/** Effects of the actions that move etcd from other machines to the control planes. */
export const etcdMoveEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'etcd-learner-absent': (action, work) => (work.machine.has(ETCD_MOVE_MARK) ? giveUp(action, work) : undefined),
  'etcd-joined': async (action, work) => {
    const { world, machine } = work;
    const { own, shared } = readKubeadmDocuments(textOf(action.config, work));
    await addLearner(action, work);
    const others = clusterAt(work, action).members.flatMap(({ name, peerURL }) =>
      peerURL === action.peerURL ? [] : [`${name}=${peerURL}`],
    );
    writeEtcdManifest(machine, own, {
      document: parseYamlOnce<ClusterDocument>(shared['ClusterConfiguration'] ?? ''),
      others,
    });
    await work.pause();
    const [learner, obstacle] = [world.memberOf(machine), world.obstacleTo(machine.text(manifestPath('etcd')))];
    if (learner !== undefined && world.isAlive(learner) && obstacle === undefined)
      return clusterAt(work, action).change(learner, { isLearner: false });
    await giveUp(action, work);
    throw new ScriptFailed(`the new etcd member does not work: ${obstacle ?? ''}`);
  },
  // The first member leads.
  'etcd-lead-taken': ({ member, server }, { world, machine }) => {
    const [{ cluster }, own] = [world, world.memberOf(machine)];
    for (const user of world.machines.values())
      if (etcdServersOf(user)?.includes(server) === true)
        world.violations.push(`the API server of ${user.name} still uses ${server}`);
    if (cluster?.members[0]?.id === member && own !== undefined)
      cluster.members = [own, ...cluster.members.filter((other) => other !== own)];
  },
};
