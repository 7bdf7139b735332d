import {
  ADMIN_CONF,
  BOOTSTRAP_KUBELET_CONF,
  CLUSTER_CA,
  KUBELET_CONF,
  PKI_DIR,
  SHARED_PKI_FILES,
} from '../facts/kubernetes-paths.ts';
import { ETCD_PEER_CERTIFICATE } from '../facts/peer-certificate.ts';
import { SA_KEY, SA_PUBLIC_KEYS } from '../operations/keys/facts/sa-keys.ts';
import { OF_PODS } from '../rules/network/addresses.ts';
import { ENCRYPTION_CONFIG } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';
import { parseYamlOnce, type ClusterDocument, type KubeadmDocuments } from './kubeadm-documents.ts';
import {
  startKubelet,
  writeCertificates,
  writeEtcdManifest,
  writeKubeconfigs,
  writeManifests,
} from './kubeadm-files.ts';
import { markControlPlane, ownApi, refuseRemains, type Phase } from './kubeadm-init.ts';
import type { SimCluster } from './sim-cluster.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

/** The phases of `kubeadm join` (kubeadm 1.36, cmd/join.go). */
export function joinPhases(world: SimWorld, machine: SimMachine, { own }: KubeadmDocuments): readonly Phase[] {
  const discovered = (): Discovered => discover(world, machine, own);
  const begin: readonly Phase[] = [
    { name: 'preflight', run: () => (refuseRemains(machine), refuseAdminConf(machine), void discovered()) },
  ];
  const wait: Phase = { name: 'kubelet-wait-bootstrap', run: () => awaitBootstrap(machine) };
  if (own.advertiseAddress === undefined)
    return [...begin, { name: 'kubelet-start', run: () => startWithToken(machine, own, discovered()) }, wait];
  return [
    ...begin,
    {
      name: 'certs',
      run: () => (checkAuthorities(machine, discovered()), writeCertificates(machine, own, discovered().document)),
    },
    { name: 'kubeconfig', run: () => writeKubeconfigs(machine, own, discovered().document) },
    { name: 'control-plane', run: () => writeManifests(machine, own, discovered().document) },
    { name: 'kubelet-start', run: () => startWithToken(machine, own, discovered()) },
    { name: 'etcd-join: member add', run: () => addLearner(world, discovered().cluster, own) },
    {
      name: 'etcd-join: manifest',
      run: () =>
        writeEtcdManifest(machine, own, {
          document: discovered().document,
          others: knownMembers(discovered().cluster),
        }),
    },
    { name: 'etcd-join: promote', run: () => promote(world, machine, discovered().cluster) },
    wait,
    { name: 'mark-control-plane', run: () => markControlPlane(ownApi(world, machine), own.name) },
    { name: 'wait-control-plane', run: () => void ownApi(world, machine) },
  ];
}

interface Discovered {
  readonly cluster: SimCluster;
  readonly document: ClusterDocument;
  readonly kubelet: string;
  readonly authority: string;
  /** An existing control plane, which has the cluster's keys and certificates. */
  readonly source: SimMachine;
}

/**
 * Reads the shared configuration from the cluster through the endpoint.
 * It needs the token, and compares the CA with its pin.
 */
function discover(world: SimWorld, machine: SimMachine, own: KubeadmDocuments['own']): Discovered {
  const { cluster } = world;
  const { token, discoveryFile } = own;
  const { endpoint, pins } = discoveryFile === undefined ? own : readDiscoveryFile(machine, discoveryFile);
  if (discoveryFile === undefined && cluster?.isClusterInfoPrivate === true)
    throw new Error('configmaps "cluster-info" is forbidden: User "system:anonymous" cannot get it');
  const source = [...world.machines.values()].find((other) => other !== machine && world.isServing(other));
  if (cluster === undefined || source === undefined || !world.reaches(machine, `https://${endpoint}`))
    throw new Error(`couldn't validate the identity of the API Server: ${endpoint} does not answer`);
  if (!cluster.tokens.some((known) => known.token === token))
    throw new Error('could not find a JWS signature in the cluster-info ConfigMap for token ID');
  const authority = source.text(CLUSTER_CA);
  if (!pins.includes(`sha256:${sha256(authority)}`))
    throw new Error('cluster CA found in cluster-info ConfigMap is invalid: none of the public keys is pinned');
  const text = cluster.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'];
  if (text === undefined) throw new Error('configmaps "kubeadm-config" not found');
  return {
    cluster,
    document: parseYamlOnce<ClusterDocument>(text),
    kubelet: cluster.configMaps['kube-system/kubelet-config']?.['kubelet'] ?? '',
    authority,
    source,
  };
}

function readDiscoveryFile(machine: SimMachine, path: string): Pick<KubeadmDocuments['own'], 'endpoint' | 'pins'> {
  const field = (name: string): string => new RegExp(`${name}: "?([^\\s"]+)`).exec(machine.text(path))?.[1] ?? '';
  const data = field('certificate-authority-data');
  const authority = data === '' ? machine.text(field('certificate-authority')) : Buffer.from(data, 'base64').toString();
  return { endpoint: field('server').replace('https://', ''), pins: [`sha256:${sha256(authority)}`] };
}

/** Throws if there is an old admin.conf, because kubeadm would use it instead of discovery (kubeadm cmd/join.go). */
function refuseAdminConf(machine: SimMachine): void {
  if (machine.has(ADMIN_CONF)) throw new Error(`${ADMIN_CONF} is left over and would replace discovery`);
}

function checkAuthorities(machine: SimMachine, { source }: Discovered): void {
  const keys = [SA_KEY, SA_PUBLIC_KEYS];
  const wrong = SHARED_PKI_FILES.map((file) => `${PKI_DIR}/${file}`).filter(
    (path) => !keys.includes(path) && machine.text(path) !== source.text(path),
  );
  // Checks only that these files exist, because control planes may differ during a rotation of keys.
  // Wrong keys are found when the API server reads Secrets or tokens.
  wrong.push(...[ENCRYPTION_CONFIG, ...keys].filter((path) => machine.has(path) !== source.has(path)));
  if (wrong.length > 0) throw new Error(`other certificates or keys than the cluster's: ${wrong.join(', ')}`);
}

/**
 * Starts the kubelet with the token. On a control plane, it uses the API server on the same machine,
 * and on a worker, the endpoint.
 */
function startWithToken(
  machine: SimMachine,
  own: KubeadmDocuments['own'],
  { authority, kubelet, document }: Discovered,
): void {
  const server =
    own.advertiseAddress === undefined
      ? `https://${document.controlPlaneEndpoint}`
      : `https://${own.advertiseAddress}:6443`;
  machine.configure(BOOTSTRAP_KUBELET_CONF, { server }, `token: ${own.token}\n`);
  if (!machine.has(CLUSTER_CA)) machine.write(CLUSTER_CA, authority, { mode: '644' });
  startKubelet(machine, own, kubelet);
}

function addLearner(world: SimWorld, cluster: SimCluster, { advertiseAddress, name }: KubeadmDocuments['own']): void {
  const peerURL = `https://${advertiseAddress}:2380`;
  if (cluster.members.some(({ isLearner }) => isLearner))
    throw new Error('etcdserver: too many learner members in cluster');
  if (cluster.members.some((member) => member.peerURL === peerURL))
    throw new Error('etcdserver: Peer URLs already exists');
  cluster.members = [...cluster.members, { id: world.nextId(), name: '', peerURL, clientURL: '', isLearner: true }];
  world.done('member added', name);
}

const knownMembers = ({ members }: SimCluster): readonly string[] =>
  members.filter(({ name }) => name !== '').map(({ name, peerURL }) => `${name}=${peerURL}`);

/**
 * Whether a member may connect from an address that its certificate lacks. Others reject it then (etcd, checkCertSAN).
 * Members connect only over IPv4, and no route to another node leads over an interface of the cluster's network.
 */
function isRejected({ facts }: SimMachine): boolean {
  const certificate = facts.certificates[ETCD_PEER_CERTIFICATE];
  return facts.addresses.some(
    ({ address, interface: link }) =>
      !OF_PODS.test(link) && !address.includes(':') && certificate?.addresses.includes(address) !== true,
  );
}

function promote(world: SimWorld, machine: SimMachine, cluster: SimCluster): void {
  const member = world.memberOf(machine);
  const members = [...world.machines.values()].filter((other) => other.isUp && world.memberOf(other) !== undefined);
  if (member === undefined || !world.isAlive(member) || members.some(isRejected))
    throw new Error('etcdserver: can only promote a learner member which is in sync with leader');
  cluster.change(member, { isLearner: false });
  if (!world.hasQuorum()) world.violations.push(`etcd loses its quorum with the vote of ${machine.name}`);
}

function awaitBootstrap(machine: SimMachine): void {
  if (!machine.has(KUBELET_CONF)) throw new Error('failed while waiting for TLS bootstrap');
  machine.remove(BOOTSTRAP_KUBELET_CONF);
}
