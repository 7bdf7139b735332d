import { foreign, foreignObjects } from '../model/foreign.ts';
import { TOKEN_DESCRIPTION } from '../actions/kinds/tokens.ts';
import type { WorkloadFact } from '../facts/cluster-facts.ts';
import {
  ADMIN_CONF,
  CLUSTER_CA,
  KUBEADM_TRACES,
  PKI_DIR,
  SHARED_PKI_FILES,
  SUPER_ADMIN_CONF,
} from '../facts/kubernetes-paths.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { admitKubelet, clientCertificate } from './client-certificate.ts';
import { parseYamlOnce, type ClusterDocument, type KubeadmDocuments } from './kubeadm-documents.ts';
import {
  startKubelet,
  writeCertificates,
  writeEtcdManifest,
  writeKubeconfigs,
  writeManifests,
} from './kubeadm-files.ts';
import { pkiText } from './pki-texts.ts';
import type { SimCluster } from './sim-cluster.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { releaseNamed } from './versions.ts';
import { defaultCorefile } from '../model/corefile.ts';

/** One part of kubeadm's work. It is done completely or not at all. If it throws, the error has kubeadm's words. */
export interface Phase {
  readonly name: string;
  readonly run: () => void;
}

const WORKLOAD: WorkloadFact = { annotations: {}, desired: 1, ready: 0, isRolledOut: false, podNodes: [] };

/** Throws if there are files that kubeadm does not overwrite (kubeadm preflight: FileAvailable, DirAvailable). */
export function refuseRemains(machine: SimMachine, ignored: readonly string[] = []): void {
  const found = KUBEADM_TRACES.filter((path) => path !== ADMIN_CONF && machine.has(path));
  if (found.length > 0) throw new Error(`[ERROR FileAvailable] ${found.join(', ')} already exists`);
  if (machine.etcdMemberId !== undefined && !ignored.includes('DirAvailable--var-lib-etcd'))
    throw new Error('[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty');
}

/** The cluster through the API server on the same machine. */
export function ownApi(world: SimWorld, machine: SimMachine): SimCluster {
  if (world.cluster === undefined || !world.isServing(machine))
    throw new Error('the API server beside it does not answer');
  return world.cluster;
}

/** The phases of `kubeadm init` (kubeadm 1.36, cmd/init.go). A machine can only die between two phases. */
export function initPhases(world: SimWorld, machine: SimMachine, { own, shared }: KubeadmDocuments): readonly Phase[] {
  const document = parseYamlOnce<ClusterDocument>(shared['ClusterConfiguration'] ?? '');
  const api = (): SimCluster => ownApi(world, machine);
  return [
    { name: 'preflight', run: () => refuseRemains(machine, own.ignored) },
    { name: 'certs', run: () => (writeAuthorities(world, machine), writeCertificates(machine, own, document)) },
    { name: 'kubeconfig', run: () => (writeKubeconfigs(machine, own, document), writeInitKubeconfigs(machine, own)) },
    { name: 'etcd', run: () => writeEtcdManifest(machine, own, { document, others: [] }) },
    { name: 'control-plane', run: () => writeManifests(machine, own, document) },
    { name: 'kubelet-start', run: () => startKubelet(machine, own, shared['KubeletConfiguration'] ?? '') },
    { name: 'wait-control-plane', run: () => void api() },
    { name: 'upload-config', run: () => uploadConfiguration(api(), shared) },
    { name: 'mark-control-plane', run: () => markControlPlane(api(), own.name) },
    {
      name: 'bootstrap-token',
      run: () => storeToken(api(), own.token, { document, authority: machine.text(CLUSTER_CA) }),
    },
    { name: 'kubelet-finalize', run: () => machine.start(KUBELET_UNIT) },
    { name: 'addon/coredns', run: () => installAddon(api(), shared, 'coredns') },
    { name: 'addon/kube-proxy', run: () => installAddon(api(), shared, 'kube-proxy') },
  ];
}

/** Keeps existing CAs, like kubeadm. */
function writeAuthorities(world: SimWorld, machine: SimMachine): void {
  const series = world.nextId();
  for (const file of SHARED_PKI_FILES) {
    const path = `${PKI_DIR}/${file}`;
    if (!machine.has(path)) machine.write(path, pkiText(file, series), { mode: file.endsWith('.key') ? '600' : '644' });
  }
}

function writeInitKubeconfigs(machine: SimMachine, own: KubeadmDocuments['own']): void {
  const server = `https://${own.advertiseAddress}:6443`;
  machine.configure(SUPER_ADMIN_CONF, { server, clientCertificate: clientCertificate('kubernetes-super-admin') });
  admitKubelet(machine, own.name, server);
}

function uploadConfiguration(cluster: SimCluster, shared: KubeadmDocuments['shared']): void {
  cluster.configMaps = {
    ...cluster.configMaps,
    ...foreignObjects({
      'kube-system/kubeadm-config': { ClusterConfiguration: shared['ClusterConfiguration'] ?? '' },
      'kube-system/kubelet-config': { kubelet: shared['KubeletConfiguration'] ?? '' },
    }),
  };
}

/** Sets the role and taint of a control plane. kubeadm does this last. */
export function markControlPlane(cluster: SimCluster, name: string): void {
  const node = cluster.nodes[name];
  if (node === undefined) throw new Error(`nodes "${name}" not found`);
  const taint = { key: 'node-role.kubernetes.io/control-plane', value: '', effect: 'NoSchedule' };
  cluster.put({
    ...node,
    isControlPlane: true,
    taints: [...node.taints.filter(({ key }) => key !== taint.key), taint],
  });
}

interface Published {
  readonly document: ClusterDocument;
  readonly authority: string;
}

function storeToken(
  cluster: SimCluster,
  token: string,
  { document: { controlPlaneEndpoint }, authority }: Published,
): void {
  const data = Buffer.from(authority).toString('base64');
  cluster.isClusterInfoPrivate = false;
  const others = cluster.tokens.filter((each) => each.token !== token);
  cluster.tokens = [...others, { id: token.split('.')[0] ?? '', token, description: TOKEN_DESCRIPTION }];
  cluster.configMaps = {
    ...cluster.configMaps,
    'kube-public/cluster-info': {
      kubeconfig: foreign(
        `clusters:\n- cluster:\n    certificate-authority-data: ${data}\n    server: https://${controlPlaneEndpoint}\n`,
      ),
    },
  };
}

function installAddon(cluster: SimCluster, shared: KubeadmDocuments['shared'], addon: 'coredns' | 'kube-proxy'): void {
  const {
    kubernetesVersion = '',
    networking,
    dns,
    proxy,
  } = parseYamlOnce<ClusterDocument>(shared['ClusterConfiguration'] ?? '');
  const { images } = releaseNamed(kubernetesVersion);
  const workload = (image: string): WorkloadFact => ({ ...WORKLOAD, images: [image] });
  if (addon === 'coredns' && dns?.disabled !== true) {
    cluster.workloads = { 'kube-system/Deployment/coredns': workload(images.coredns), ...cluster.workloads };
    cluster.configMaps = {
      ...foreignObjects({ 'kube-system/coredns': { Corefile: defaultCorefile(networking?.dnsDomain ?? '') } }),
      ...cluster.configMaps,
    };
  }
  if (addon !== 'kube-proxy' || proxy?.disabled === true) return;
  cluster.workloads = { ...cluster.workloads, 'kube-system/DaemonSet/kube-proxy': workload(images['kube-proxy']) };
  cluster.configMaps = {
    ...cluster.configMaps,
    ...foreignObjects({ 'kube-system/kube-proxy': { 'config.conf': shared['KubeProxyConfiguration'] ?? '' } }),
  };
}
