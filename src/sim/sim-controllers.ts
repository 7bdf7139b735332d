import { KUBELET_SERVING_CERTIFICATE, NODE_LIST } from '../facts/kubelet-addresses.ts';
import { BOOTSTRAP_KUBELET_CONF, KUBELET_CONF, KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import { KUBELET_APPROVER_UNIT } from '../planners/files/kubelet-approver.ts';
import { admitKubelet, clientCertificate } from './client-certificate.ts';
import { useSecrets } from './secrets-in-use.ts';
import { initializeNode, isInCloud, marksOfCloud } from './sim-cloud.ts';
import { replicate } from './sim-own-etcd.ts';
import { runPods } from './sim-pods.ts';
import { hasServed, SimCluster } from './sim-cluster.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { watchTokens } from './pod-tokens.ts';
import { watchTrust } from './trust.ts';
import { watchEtcdVersion, watchVersions } from './watch-versions.ts';

/**
 * Applies everything that happens by itself after a change.
 * Static pods start, etcd members start to vote or learn, and kubelets get access and create their Node objects.
 * The pods of users follow the nodes.
 */
export function settleWorld(world: SimWorld): void {
  for (const machine of world.machines.values()) {
    machine.fill();
    startEtcd(world, machine);
  }
  // The contents of etcd exist as long as any member has data.
  const isElsewhere = world.cluster?.members.some(({ elsewhere }) => elsewhere !== undefined) === true;
  if (!isElsewhere && [...world.machines.values()].every(({ etcdMemberId }) => etcdMemberId === undefined))
    world.cluster = undefined;
  publishFounders(world);
  for (const machine of world.machines.values()) {
    bootstrap(world, machine);
    register(world, machine);
    initializeNode(world, machine);
    certifyKubelet(world, machine);
  }
  const servers = world.servers();
  useSecrets(world, servers);
  watchVersions(world, servers);
  watchEtcdVersion(world);
  watchTrust(world);
  watchTokens(world);
  runPods(world, servers);
  replicate(world, servers);
}

const flag = (machine: SimMachine, name: string): string =>
  machine
    .command('etcd')
    .find((word) => word.startsWith(`--${name}=`))
    ?.slice(name.length + 3) ?? '';

/**
 * Starts etcd. With an empty data directory, it creates a cluster, or becomes a member that was already added.
 * With data, it continues as the same member.
 */
function startEtcd(world: SimWorld, machine: SimMachine): void {
  if (!machine.hasKubelet || !machine.has(manifestPath('etcd')) || machine.etcdMemberId !== undefined) return;
  machine.makeDirectory('/var/lib/etcd');
  const own = {
    name: flag(machine, 'name'),
    peerURL: flag(machine, 'initial-advertise-peer-urls'),
    clientURL: flag(machine, 'advertise-client-urls'),
  };
  if (flag(machine, 'initial-cluster-state') !== 'existing') {
    const first = { ...own, id: world.nextId(), isLearner: false };
    if (world.cluster !== undefined) world.violations.push(`${machine.name} begins a second etcd cluster`);
    world.cluster = new SimCluster(`uid-${first.id}`, first);
    machine.etcdMemberId = first.id;
    return;
  }
  const place = world.cluster?.members.find(({ peerURL, name }) => peerURL === own.peerURL && name === '');
  if (place === undefined) return;
  world.cluster?.change(place, own);
  machine.etcdMemberId = place.id;
}

/** The cluster exists once its founders have had a quorum. */
function publishFounders(world: SimWorld): void {
  const { cluster } = world;
  const waiting = cluster?.members.filter((member) => member.name !== '' && !hasServed(member)) ?? [];
  if (cluster === undefined || waiting.length === 0 || !world.hasQuorum()) return;
  if (waiting.length === cluster.members.length)
    for (const [index, { name }] of waiting.entries()) world.done(index === 0 ? 'init' : 'member added', name);
  for (const member of waiting.filter((each) => world.isAlive(each)))
    cluster.change(member, { clientURL: member.peerURL.replace(':2380', ':2379') });
}

/** Gives a kubelet its own certificate if the cluster knows its token. */
function bootstrap(world: SimWorld, machine: SimMachine): void {
  const conf = machine.facts.kubeconfigs[BOOTSTRAP_KUBELET_CONF];
  if (!machine.hasKubelet || conf === undefined || machine.has(KUBELET_CONF) || !world.reaches(machine, conf.server))
    return;
  const isKnown =
    world.cluster?.tokens.some(({ token }) => machine.text(BOOTSTRAP_KUBELET_CONF).includes(token)) === true;
  if (isKnown) admitKubelet(machine, machine.name, conf.server);
}

/** A kubelet registers once per start. If its Node object is deleted meanwhile, the object does not come back. */
function register(world: SimWorld, machine: SimMachine): void {
  const conf = machine.facts.kubeconfigs[KUBELET_CONF];
  if (!machine.hasKubelet || machine.hasRegistered || conf === undefined || !world.reaches(machine, conf.server))
    return;
  const kubelet = machine.observed(0).processes.find(({ name }) => name === 'kubelet');
  const address = kubelet?.args.find((word) => word.startsWith('--node-ip='))?.slice('--node-ip='.length);
  const fresh = {
    name: machine.name,
    isReady: false,
    isControlPlane: false,
    internalIPs: [],
    labels: {},
    annotations: {},
    taints: [],
    podCIDR: '',
    kubeletVersion: '',
  };
  const node =
    world.cluster?.nodes[machine.name] ?? (isInCloud(machine) ? { ...fresh, ...marksOfCloud(address ?? '') } : fresh);
  world.cluster?.put({ ...node, internalIPs: address?.split(',') ?? [], kubeletVersion: machine.kubeletVersion });
  machine.hasRegistered = true;
}

/**
 * Gives a kubelet the serving certificate that it requests.
 * This needs a control plane that approves requests, and the kubelet's address in the list.
 */
function certifyKubelet(world: SimWorld, machine: SimMachine): void {
  const isValid = machine.has(KUBELET_SERVING_CERTIFICATE) && !machine.hasExpired(KUBELET_SERVING_CERTIFICATE);
  const { internalIPs: addresses = [], otherAddresses: others = [] } = world.cluster?.nodes[machine.name] ?? {};
  const isComplete = others.every((other) =>
    machine.facts.certificates[KUBELET_SERVING_CERTIFICATE]?.addresses.includes(other),
  );
  if (!machine.hasRegistered || (isValid && isComplete)) return;
  if (!machine.text(KUBELET_CONFIG).includes('serverTLSBootstrap: true')) return;
  const isApproved = world.servers().some((server) => server.isRunning(KUBELET_APPROVER_UNIT));
  if (isApproved && isListed(world, machine, addresses, others))
    machine.certify(KUBELET_SERVING_CERTIFICATE, {
      ...clientCertificate(`system:node:${machine.name}`),
      names: [machine.name],
      addresses: [...addresses, ...others],
    });
}

function isListed(
  world: SimWorld,
  machine: SimMachine,
  addresses: readonly string[],
  others: readonly string[],
): boolean {
  const listed = world.cluster?.configMaps[NODE_LIST]?.[machine.name];
  const [own, extra = ''] = listed?.split(' ') ?? [];
  return addresses.join(',') === own && others.every((other) => extra.split(',').includes(`IP:${other}`));
}
