import { isBefore } from '../model/kubernetes-version.ts';
import type { KnownSettings } from '../model/known-settings.ts';
import type { ClusterScoped } from '../model/scope.ts';
import type { Toolchains } from './go-toolchains.ts';

/** A component whose version each release of kubeadm names. */
export type KubeadmComponent = 'etcd' | 'coredns' | 'pause';

/** A component of a Kubernetes release. Each has one version. */
export type Component =
  | 'kubernetes'
  | KubeadmComponent
  /** The etcd that members run for a while between two minor versions of etcd. */
  | 'etcd-bridge'
  /** A patch release that members can run instead of kubeadm's. */
  | 'etcd-patch'
  | 'containerd'
  | 'runc'
  | 'cni-plugins'
  | 'crictl'
  /** Encrypts backups on nodes that upload them. */
  | 'age'
  | 'helm'
  | 'flannel'
  | 'flannel-cni-plugin'
  | 'kube-router'
  | 'metrics-server'
  | 'agnhost';

/** The purpose of an image in a cluster. */
export type ImageRole =
  | 'kube-apiserver'
  | 'kube-controller-manager'
  | 'kube-scheduler'
  | 'kube-proxy'
  | KubeadmComponent
  | 'etcd-bridge'
  | 'etcd-patch'
  | 'flannel'
  | 'flannel-cni-plugin'
  | 'kube-router'
  | 'metrics-server'
  | 'agnhost';

/** The tags of the images that kubeadm of one release names: `3.6.8-0` for etcd, `v1.14.2` for CoreDNS. */
export type KubeadmTags = Readonly<Record<KubeadmComponent, string>>;

/** A minor version of Kubernetes: what all of its patch releases have in common. */
export interface Minor {
  /** Such as `1.36`. */
  readonly minor: string;
  /**
   * The Go that builds Kubernetes, etcd and CoreDNS if a lock keeps an older one.
   * It never changes, because another one builds programs with other digests.
   */
  readonly oldestGo: string;
  /** The version in test/images/agnhost/VERSION, which patch releases do not change. */
  readonly agnhost: ClusterScoped<string>;
  /** Flags and fields that its programs accept. */
  readonly settings: KnownSettings;
  /** Replaces the one among the components, where clusters have etcd 3.5. */
  readonly etcdBridge?: { readonly version: string; readonly image: ClusterScoped<string> };
  /** kubewright adopts and upgrades such clusters, but creates none. */
  readonly isOnlyForAdoption?: boolean;
  /** Set for the next minor version, which the catalogue does not have: the minor version that stands in for it. */
  readonly presumedFrom?: string;
}

/**
 * Who made the images: their publishers, or source `go`.
 * The number counts the ways in which kubewright has assembled them.
 */
export type ImageSet = 'published' | 'assembled-1' | 'assembled-2' | 'assembled-3' | 'assembled-4';

/** The mode ipvs needs that program in the image of kube-proxy. */
export const proxyHasIpset = ({ imageSet }: Pick<Release, 'imageSet'>): boolean =>
  imageSet !== 'assembled-1' && imageSet !== 'assembled-2';

/**
 * Whether the nft in kube-proxy's image may crash on the sets of a newer nft.
 * Upstream patched its image for 1.37. It is unknown which patch releases of older versions have that image.
 */
export const proxyHasFragileNft = ({ imageSet, kubernetes }: Pick<Release, 'imageSet' | 'kubernetes'>): boolean =>
  imageSet === 'published' ? isBefore(kubernetes, '1.37') : imageSet !== 'assembled-4';

/** One Kubernetes version and everything that belongs to it. Versions have no leading `v`. */
export interface Release extends Pick<Minor, 'minor' | 'settings' | 'oldestGo'>, Toolchains {
  /** Full version, such as `1.36.3`. */
  readonly kubernetes: ClusterScoped<string>;
  readonly versions: Readonly<Record<Component, string>>;
  /** Full image names with tags, as manifests and the container runtime use them. */
  readonly images: Readonly<Record<ImageRole, ClusterScoped<string>>>;
  readonly imageSet: ImageSet;
  /**
   * kubewright 0.1.0 downloaded the containerd that needs glibc 2.35, which RHEL 9 lacks.
   * Its locks and bundles keep it.
   */
  readonly hasDynamicContainerd?: boolean;
  /** Members get `etcd-patch`. They keep kubeadm's image too, because its preflight asks for that. */
  readonly runsEtcdPatch?: true;
  /** The tags that kubeadm of this release names. */
  readonly tags: KubeadmTags;
}
