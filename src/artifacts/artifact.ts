import { dnsCacheImage, firstComponents } from '../catalogue/components.ts';
import { firstGo } from '../catalogue/go-toolchains.ts';
import { hostPackagesOf } from '../catalogue/host-packages.ts';
import { keptImages, type KeptVersions } from '../catalogue/kept-components.ts';
import type { Component, Release } from '../catalogue/release.ts';
import { runtimeIn } from '../catalogue/runtime-patches.ts';

const moreCniPrograms = {
  'cni-dhcp': 'cni-plugins',
  'cni-dummy': 'cni-plugins',
  'cni-host-device': 'cni-plugins',
  'cni-ipvlan': 'cni-plugins',
  'cni-macvlan': 'cni-plugins',
  'cni-ptp': 'cni-plugins',
  'cni-sbr': 'cni-plugins',
  'cni-static': 'cni-plugins',
  'cni-tap': 'cni-plugins',
  'cni-vlan': 'cni-plugins',
  'cni-vrf': 'cni-plugins',
} as const;

/** The component of each program, in the order in which a host needs the programs. */
const componentOf = {
  kubeadm: 'kubernetes',
  kubelet: 'kubernetes',
  kubectl: 'kubernetes',
  containerd: 'containerd',
  'containerd-shim-runc-v2': 'containerd',
  ctr: 'containerd',
  runc: 'runc',
  crictl: 'crictl',
  'cni-bridge': 'cni-plugins',
  'cni-loopback': 'cni-plugins',
  'cni-host-local': 'cni-plugins',
  'cni-portmap': 'cni-plugins',
  'cni-bandwidth': 'cni-plugins',
  'cni-firewall': 'cni-plugins',
  'cni-tuning': 'cni-plugins',
  pause: 'pause',
  'kube-apiserver': 'kubernetes',
  'kube-controller-manager': 'kubernetes',
  'kube-scheduler': 'kubernetes',
  'kube-log-runner': 'kubernetes',
  etcd: 'etcd',
  etcdctl: 'etcd',
  etcdutl: 'etcd',
  'etcd-bridge': 'etcd-bridge',
  'etcd-patch': 'etcd-patch',
  'etcdctl-patch': 'etcd-patch',
  'etcdutl-patch': 'etcd-patch',
  'kube-proxy': 'kubernetes',
  flanneld: 'flannel',
  'cni-flannel': 'flannel-cni-plugin',
  'kube-router': 'kube-router',
  coredns: 'coredns',
  'metrics-server': 'metrics-server',
  agnhost: 'agnhost',
  age: 'age',
  helm: 'helm',
  ...moreCniPrograms,
} as const satisfies Readonly<Record<string, Component>>;

/** A program, one file. */
export type BinaryName = keyof typeof componentOf;
/** An OCI archive of all images that a role needs. */
export type ImageArchiveName =
  | 'images-control-plane'
  | 'images-node'
  | 'images-policy'
  | 'images-etcd-bridge'
  | 'images-etcd-patch';
/**
 * Layers of Debian's programs. The images of kube-proxy, flannel and kube-router share the first.
 * kube-proxy and kube-router also need the second, with ipset. The third keeps kube-proxy's nft from crashing.
 */
export type ImageBaseName = 'image-base' | 'image-ipset' | 'image-nft';
/** An archive of packages from the distribution, for machines that reach no mirror. */
export type HostPackagesName = 'host-packages';
/** The images of one chart or set of manifests. Only bundles for a cluster file have such archives. */
export type AddonImagesName = 'images-addon';
/** Only source `upstream` has it. It is in a bundle or a lock only for a cluster that runs NodeLocal DNSCache. */
export const DNS_CACHE_ARCHIVE = 'images-dns-cache';
export type ArtifactName =
  | BinaryName
  | ImageArchiveName
  | typeof DNS_CACHE_ARCHIVE
  | ImageBaseName
  | HostPackagesName
  | AddonImagesName;

/** A file in the cache. */
export interface Artifact {
  readonly name: ArtifactName;
  readonly version: string;
  /** The file. Its base name is the name that it has on a host (`bridge` for `cni-bridge`). */
  readonly path: string;
  /** Digest of the file in lower-case hexadecimal, recorded when it was made. */
  readonly sha256: string;
  readonly sizeBytes: number;
  /** The images in an image archive. Manifest digests are as `ctr images ls` shows them (`sha256:...`). */
  readonly images?: readonly ImageRecord[];
}

export interface ImageRecord {
  readonly name: string;
  readonly digest: string;
}

/** Every node needs these. */
const nodeArtifacts = [
  'kubeadm',
  'kubelet',
  'kubectl',
  'containerd',
  'containerd-shim-runc-v2',
  'ctr',
  'runc',
  'crictl',
  'cni-bridge',
  'cni-loopback',
  'cni-host-local',
  'cni-portmap',
  'cni-bandwidth',
  'cni-firewall',
  'cni-tuning',
  'images-node',
] as const satisfies readonly ArtifactName[];

/** A control plane needs these in addition. */
const controlPlaneArtifacts = ['etcdctl', 'images-control-plane'] as const satisfies readonly ArtifactName[];

/** Everything that the machines of a cluster get. */
export const clusterArtifacts: readonly ArtifactName[] = [...nodeArtifacts, ...controlPlaneArtifacts];

/**
 * Only for clusters that enforce network policies. These images have their own archive, so that the archives of earlier
 * versions in locks, bundles and caches stay valid.
 */
export const policyArtifacts: readonly ArtifactName[] = ['images-policy'];

/** Only for control planes whose etcd is too old for the next minor version of etcd. */
export const etcdBridgeArtifacts: readonly ArtifactName[] = ['images-etcd-bridge'];

/** Only for control planes with another etcd than kubeadm's. */
export const etcdPatchArtifacts: readonly ArtifactName[] = ['images-etcd-patch'];

/** Only for control planes that upload their snapshots of etcd. */
export const uploadArtifacts: readonly ArtifactName[] = ['age'];

/**
 * Only for control planes of clusters with charts.
 * Unlike the others, it is in a bundle or a lock only if the cluster file has charts.
 */
export const chartArtifacts: readonly ArtifactName[] = ['helm'];

/** Like Helm, each is in a bundle or a lock only if the cluster file asks for it. */
export const moreCniArtifacts = Object.keys(moreCniPrograms) as readonly BinaryName[];

/** Artifacts that not every cluster uses. Bundles and locks of earlier versions do not have them. */
export const optionalArtifacts: readonly ArtifactName[] = [
  ...policyArtifacts,
  ...etcdBridgeArtifacts,
  ...etcdPatchArtifacts,
  ...uploadArtifacts,
];

/** An architecture that only workers have does not need these. */
export const onlyForControlPlanes: readonly ArtifactName[] = [
  ...controlPlaneArtifacts,
  ...etcdBridgeArtifacts,
  ...etcdPatchArtifacts,
  ...uploadArtifacts,
  ...chartArtifacts,
];

/** Everything that the machines of any cluster can get. */
export const anyClusterArtifacts: readonly ArtifactName[] = [...clusterArtifacts, ...optionalArtifacts];

/** The workstation runs them to check a backup. */
export const etcdPrograms = ['etcd', 'etcdctl', 'etcdutl'] as const satisfies readonly BinaryName[];

const CNI_PREFIX = 'cni-';

export function isBinaryName(name: ArtifactName): name is BinaryName {
  return name in componentOf;
}

const imageBases: readonly ArtifactName[] = ['image-base', 'image-ipset', 'image-nft'];

/** All that source `go` makes: those of clusters, those used only to make images, and those only for bundles. */
export const allArtifacts: readonly ArtifactName[] = [
  ...(Object.keys(componentOf) as BinaryName[]),
  ...imageBases,
  'images-control-plane',
  'images-node',
  'images-policy',
  'images-etcd-bridge',
  'images-etcd-patch',
  'host-packages',
];

/** The artifacts of any source. */
export const knownArtifacts: readonly ArtifactName[] = [...allArtifacts, DNS_CACHE_ARCHIVE];

/** Debian release of these layers. */
export const imageBaseSuite = 'bookworm';

/**
 * The version of an artifact in a release. Archives end in `+2` and so on if they are assembled in the second or a
 * later way, so that locks and bundles show which they have. The third and fourth change only the image of kube-proxy.
 */
export function artifactVersion(release: Release, name: ArtifactName): string {
  if (isBinaryName(name))
    return `${release.versions[componentOf[name]]}${isStaticContainerd(release, name) ? '+static' : ''}`;
  if (name === 'host-packages') return hostPackagesOf.suite;
  if (imageBases.includes(name)) return imageBaseSuite;
  if (name === DNS_CACHE_ARCHIVE) return dnsCacheImage.version;
  if (name === 'images-etcd-patch') return release.versions['etcd-patch'];
  const component =
    name === 'images-policy' ? 'kube-router' : name === 'images-etcd-bridge' ? 'etcd-bridge' : 'kubernetes';
  const ways = {
    published: '',
    'assembled-1': '',
    'assembled-2': '+2',
    'assembled-3': name === 'images-node' ? '+3' : '+2',
    'assembled-4': name === 'images-node' ? '+4' : '+2',
  };
  const marks = name === 'images-node' ? `${raisedImages(release)}${raisedGo(release)}` : '';
  return `${release.versions[component]}${ways[release.imageSet]}${marks}`;
}

/** Such as `+flannel-0.28.10`. Empty for the first versions, which earlier locks and bundles have. */
const raisedImages = ({ versions }: Release): string =>
  keptImages.map((name) => (versions[name] === firstComponents[name] ? '' : `+${name}-${versions[name]}`)).join('');

/** Such as `+go-1.27.5`. It stands for all programs of a lock or a bundle. */
const raisedGo = ({ imageSet, componentsToolchain: go }: Release): string =>
  imageSet === 'published' || go === firstGo ? '' : `+go-${go}`;

const PLAIN_VERSION = /^\d{1,3}\.\d{1,3}\.\d{1,3}$/;

/** The Go that built the artifacts of a lock or a bundle from source `go`. */
export function goIn(artifacts: readonly { readonly name: string; readonly version: string }[]): string {
  const version = artifacts.find(({ name }) => name === 'images-node')?.version ?? '';
  return /\+go-(\d{1,3}\.\d{1,3}\.\d{1,3})(?:\+|$)/.exec(version)?.[1] ?? firstGo;
}

/** The versions of kubewright's own choice that the artifacts of a lock or a bundle have. */
export function keptIn(artifacts: readonly { readonly name: string; readonly version: string }[]): KeptVersions {
  const versionOf = (wanted: ArtifactName) => artifacts.find(({ name }) => name === wanted)?.version;
  const ofPrograms = (['cni-bridge', 'crictl', 'age', 'helm'] as const).map(
    (name) => [componentOf[name], versionOf(name)] as const,
  );
  const marks = versionOf('images-node')?.split('+');
  const ofImages = keptImages.map((name) => {
    const raised = marks?.find((mark) => mark.startsWith(`${name}-`))?.slice(name.length + 1);
    return [name, marks && (raised ?? firstComponents[name])] as const;
  });
  const valid = [...ofPrograms, ...ofImages].filter(([, version = '']) => PLAIN_VERSION.test(version));
  return { ...Object.fromEntries(valid), ...runtimeIn(artifacts) };
}

/** Upstream publishes two builds of each version. */
const isStaticContainerd = ({ imageSet, hasDynamicContainerd }: Release, name: BinaryName): boolean =>
  componentOf[name] === 'containerd' && imageSet === 'published' && hasDynamicContainerd !== true;

/** The file's base name. Network configurations find a CNI plugin by it. */
export function artifactFileName(name: ArtifactName): string {
  if (!isBinaryName(name)) return `${name}.tar`;
  return name.startsWith(CNI_PREFIX) ? name.slice(CNI_PREFIX.length) : name;
}
