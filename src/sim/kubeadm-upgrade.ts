import type { ActionByKind } from '../actions/action.ts';
import { ETCD_DATA, manifestPath } from '../facts/kubernetes-paths.ts';
import { imageIn, imageVersion, configuredVersion, withConfiguredVersion } from '../facts/node-versions.ts';
import { parseYamlOnce, type ClusterDocument, type KubeadmDocuments } from './kubeadm-documents.ts';
import { writeEtcdManifest, writeKubeletConfig, writeManifests } from './kubeadm-files.ts';
import type { Phase } from './kubeadm-init.ts';
import type { SimCluster } from './sim-cluster.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { compareVersions, minorsBetween } from '../model/kubernetes-version.ts';
import { podVersion } from './versions.ts';

const KUBEADM_CONFIG = 'kube-system/kubeadm-config';

type Upgrade = ActionByKind['kubeadm-upgraded'];

/** `kubeadm upgrade node` on a worker. */
export function workerPhases(world: SimWorld, machine: SimMachine): readonly Phase[] {
  return [
    { name: 'preflight', run: () => checkProgram(machine, configuredVersion(endpointOf(world))) },
    { name: 'kubelet-config', run: () => writeSharedConfig(world, machine) },
  ];
}

function writeSharedConfig(world: SimWorld, machine: SimMachine): void {
  writeKubeletConfig(machine, endpointOf(world).configMaps['kube-system/kubelet-config']?.['kubelet'] ?? '');
}

/** The phases of `kubeadm upgrade` without the add-ons (kubeadm 1.37, cmd/upgrade and phases/upgrade/staticpods.go). */
export function upgradePhases(
  world: SimWorld,
  machine: SimMachine,
  upgrade: Upgrade,
  config: string,
): readonly Phase[] {
  const { isFirst, pods, version } = upgrade;
  const before = new Map(pods.map(({ name }) => [name, machine.text(manifestPath(name))] as const));
  const documents = parseYamlOnce<Record<'apply' | 'node', { readonly etcdUpgrade?: boolean }>>(config);
  const changesEtcd = documents[isFirst ? 'apply' : 'node'].etcdUpgrade !== false;
  const skipsEtcd = (image: string): boolean =>
    !changesEtcd || compareVersions(imageVersion(image), podVersion(machine, 'etcd')) < 0;
  const old = pods.filter(
    ({ name, image }) => imageIn(before.get(name) ?? '') !== image && !(name === 'etcd' && skipsEtcd(image)),
  );
  return [
    { name: 'preflight', run: () => check(world, machine, upgrade) },
    ...(changesEtcd ? [{ name: 'etcd: back up its data', run: () => copyEtcdData(machine) }] : []),
    ...old.flatMap(({ name }): readonly Phase[] => [
      { name: `${name}: move the old manifest`, run: () => machine.remove(manifestPath(name)) },
      { name: `${name}: move the new manifest`, run: () => writeNew(world, machine, { ...upgrade, name, before }) },
    ]),
    ...(isFirst
      ? [
          {
            name: 'upload-config',
            run: () => Object.assign(endpointOf(world), withConfiguredVersion(endpointOf(world), version)),
          },
        ]
      : []),
    ...(upgrade.isRollback ? [] : [{ name: 'kubelet-config', run: () => writeSharedConfig(world, machine) }]),
  ];
}

/** Since 1.37.3, kubeadm does not follow a link there (kubernetes 143087). */
function copyEtcdData(machine: SimMachine): void {
  if (machine.file(ETCD_DATA).type === 'link')
    throw new Error(`failed to back up etcd data: ${ETCD_DATA} is a directory`);
}

/** The cluster through the endpoint, which any API server serves. */
function endpointOf(world: SimWorld): SimCluster {
  if (world.cluster === undefined || ![...world.machines.values()].some((machine) => world.isServing(machine)))
    throw new Error('the endpoint does not answer');
  return world.cluster;
}

const configurationOf = ({ configMaps }: SimCluster): string =>
  configMaps[KUBEADM_CONFIG]?.['ClusterConfiguration'] ?? '';

function checkProgram(machine: SimMachine, version: string): void {
  const program = `v${machine.versions['/usr/local/bin/kubeadm']}`;
  if (program !== version) throw new Error(`kubeadm ${program} cannot upgrade to ${version}`);
}

function check(world: SimWorld, machine: SimMachine, { isFirst, version, pods }: Upgrade): void {
  const cluster = endpointOf(world);
  if (!isFirst && configuredVersion(cluster) !== version)
    throw new Error(`the cluster has ${configuredVersion(cluster)}, not ${version}`);
  checkProgram(machine, version);
  if (minorsBetween(version, configuredVersion(cluster)) > 1) throw new Error(`${version} is too low for a downgrade`);
  const away = Object.values(cluster.nodes).filter(
    ({ name, isControlPlane }) => isControlPlane && !world.isReady(name),
  );
  if (away.length > 0)
    throw new Error(`there are NotReady control-planes in the cluster: ${away.map(({ name }) => name).join(', ')}`);
  const { images } = machine.facts;
  const missing = pods.filter(({ image }) => images.state !== 'known' || !(image in images.value));
  if (missing.length > 0)
    throw new Error(
      `[ERROR ImagePull]: ${missing.map(({ image }) => image).join(', ')} is missing, and the policy is Never`,
    );
}

interface NewPod extends Upgrade {
  readonly name: Upgrade['pods'][number]['name'];
  readonly before: ReadonlyMap<Upgrade['pods'][number]['name'], string>;
}

/**
 * kubeadm has read the configuration before it stops anything.
 * If a component does not start, all get their old manifests back, except etcd.
 */
function writeNew(
  { cluster, obstacleTo }: SimWorld,
  machine: SimMachine,
  { node, version, name, before }: NewPod,
): void {
  const document: ClusterDocument = {
    ...(cluster && parseYamlOnce<ClusterDocument>(configurationOf(cluster))),
    controlPlaneEndpoint: '',
    kubernetesVersion: version,
  };
  // kubeadm reads the address from the running API server.
  // A node that has moved has another one than its machine had at first.
  const advertiseAddress = cluster?.nodes[node]?.internalIPs[0] ?? machine.address;
  const own: KubeadmDocuments['own'] = {
    name: node,
    advertiseAddress,
    kubeletArgs: [],
    token: '',
    pins: [],
    endpoint: '',
  };
  if (name === 'etcd') return writeEtcdManifest(machine, own, { document, others: [], isExisting: true });
  writeManifests(machine, own, document, [name]);
  const obstacle = obstacleTo(machine.text(manifestPath(name)));
  if (obstacle === undefined) return;
  for (const [each, text] of before) if (each !== 'etcd') machine.write(manifestPath(each), text);
  throw new Error(`couldn't upgrade control plane: ${obstacle}`);
}
