import { ADMIN_CONF, ETCD_DATA, PKI_DIR, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { UNIT_ETCD_CA } from '../../../adoptable/plan/found-cluster.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { ETCD_UNIT_COMMAND } from '../../../sim/encode-survey.ts';
import type { SimMember } from '../../../sim/sim-cluster.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';

const UNIT_PATH = `/etc/systemd/system/${ETCD_UNIT}`;
const DATABASE = { sizeBytes: 3 * 1024 ** 3, usedBytes: 1024 ** 3, quotaBytes: 8 * 1024 ** 3 };

export interface EtcdPlaces {
  /** Names of nodes, and addresses of other machines. The first member leads. */
  readonly members: readonly string[];
  /** A control plane to which the user has copied the key of the CA. */
  readonly keyOn?: string;
  /** The CA is where kubeadm's page about external etcd puts it. */
  readonly isOfKubeadm?: true;
}

/** Gives a cluster in Kubespray's layout these members of etcd. Only their nodes have the key of the CA. */
export function placeEtcd(world: SimWorld, { members, keyOn, isOfKubeadm }: EtcdPlaces): void {
  const machines = [...world.machines.values()];
  const model = world.machine('cp-1');
  const [command, key] = [model.text(ETCD_UNIT_COMMAND), model.text(UNIT_ETCD_CA.authorityKey)];
  for (const machine of machines.filter((each) => each.isRunning(ETCD_UNIT))) removeMember(machine);
  const placed = members.map((place, index): SimMember => {
    const machine = machines.find(({ name }) => name === place);
    const address = machine?.address ?? place;
    const member = {
      id: world.nextId(),
      name: `etcd${index + 1}`,
      peerURL: `https://${address}:2380`,
      clientURL: `https://${address}:2379`,
      isLearner: false,
    };
    if (machine === undefined)
      return { ...member, elsewhere: 'up', ...(members.every((other) => /^\d/.test(other)) && { database: DATABASE }) };
    machine.write(ETCD_UNIT_COMMAND, command.replaceAll(model.address, address));
    machine.write(UNIT_ETCD_CA.authorityKey, key);
    machine.write(UNIT_PATH, '[Service]\n');
    machine.enable(ETCD_UNIT);
    machine.start(ETCD_UNIT);
    machine.etcdMemberId = member.id;
    return member;
  });
  if (world.cluster !== undefined) world.cluster.members = placed;
  for (const machine of machines.filter((each) => each.has(ADMIN_CONF))) {
    const text = machine
      .text(manifestPath('kube-apiserver'))
      .replace(/--etcd-servers=[^"]*/, `--etcd-servers=${placed.map(({ clientURL }) => clientURL).join(',')}`);
    machine.write(manifestPath('kube-apiserver'), text);
    if (isOfKubeadm === true) useKubeadmPaths(machine);
  }
  if (keyOn !== undefined)
    world.machine(keyOn).write(isOfKubeadm === true ? `${PKI_DIR}/etcd/ca.key` : UNIT_ETCD_CA.authorityKey, key);
}

function removeMember(machine: SimMachine): void {
  machine.stop(ETCD_UNIT);
  machine.enable(ETCD_UNIT, false);
  machine.remove(UNIT_PATH, ETCD_UNIT_COMMAND, UNIT_ETCD_CA.authorityKey);
  machine.emptyDirectory(ETCD_DATA);
}

function useKubeadmPaths(machine: SimMachine): void {
  const ca = `${PKI_DIR}/etcd/ca.crt`;
  machine.write(ca, machine.text(UNIT_ETCD_CA.authority));
  machine.remove(UNIT_ETCD_CA.authority);
  for (const ending of ['crt', 'key']) machine.write(`${PKI_DIR}/apiserver-etcd-client.${ending}`, 'of the old CA');
  machine.write(
    manifestPath('kube-apiserver'),
    machine.text(manifestPath('kube-apiserver')).replace(UNIT_ETCD_CA.authority, ca),
  );
}
