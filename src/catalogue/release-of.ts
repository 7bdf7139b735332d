import { clusterScoped } from '../model/cluster-scoped.ts';
import { compareVersions, minorsBetween } from '../model/kubernetes-version.ts';
import { constant, text, type ClusterScoped } from '../model/scope.ts';
import { componentImages, components, etcdPatches } from './components.ts';
import { defaultGo, toolchainsWith } from './go-toolchains.ts';
import type { KubeadmComponent, KubeadmTags, Minor, Release } from './release.ts';

/** `v1.14.2` and `3.6.8-0`: the number after the dash counts builds of an image. */
const TAG = /^v?(\d+\.\d+(?:\.\d+)?)(?:-\d+)?$/;

/** The repositories of the images that kubeadm names. */
export const kubeadmRepositories = {
  etcd: constant('registry.k8s.io/etcd'),
  coredns: constant('registry.k8s.io/coredns/coredns'),
  pause: constant('registry.k8s.io/pause'),
} as const satisfies Record<KubeadmComponent, string>;

/** Whether kubewright can find out the version of the component from its tag. */
export function isTag(tag: unknown): tag is string {
  return typeof tag === 'string' && TAG.test(tag);
}

/** `3.6.8-0` for `registry.k8s.io/etcd:3.6.8-0`. */
export const tagOf = (image: ClusterScoped<string>): ClusterScoped<string> =>
  clusterScoped(image.slice(image.lastIndexOf(':') + 1));

/** Upstream's first build of a release. */
export const etcdImage = (version: string): ClusterScoped<string> =>
  text`${kubeadmRepositories.etcd}:${clusterScoped(version)}-0`;

/** The name of an image whose tag is its version with a leading `v`. */
export const taggedWith = (repository: ClusterScoped<string>, version: string): ClusterScoped<string> =>
  text`${repository}:v${clusterScoped(version)}`;

/** A patch release of a minor version. `tags` are those that its own kubeadm names, or that were recorded from it. */
export function releaseOf(
  { minor, oldestGo, agnhost, settings, etcdBridge }: Minor,
  kubernetes: string,
  tags: KubeadmTags,
): Release {
  const versionOf = (component: KubeadmComponent): string => TAG.exec(tags[component])?.[1] ?? tags[component];
  const own = clusterScoped(`v${kubernetes}`);
  const named = (component: KubeadmComponent) =>
    text`${kubeadmRepositories[component]}:${clusterScoped(tags[component])}`;
  const etcd = versionOf('etcd');
  const patch = etcdPatches.find((each) => minorsBetween(etcd, each) === 0 && compareVersions(each, etcd) > 0);
  return {
    kubernetes: clusterScoped(kubernetes),
    minor,
    oldestGo,
    ...toolchainsWith(defaultGo, oldestGo),
    versions: {
      kubernetes,
      etcd,
      'etcd-patch': patch ?? etcd,
      coredns: versionOf('coredns'),
      pause: versionOf('pause'),
      ...components,
      ...(etcdBridge && { 'etcd-bridge': etcdBridge.version }),
      agnhost,
    },
    images: {
      'kube-apiserver': text`registry.k8s.io/kube-apiserver:${own}`,
      'kube-controller-manager': text`registry.k8s.io/kube-controller-manager:${own}`,
      'kube-scheduler': text`registry.k8s.io/kube-scheduler:${own}`,
      'kube-proxy': text`registry.k8s.io/kube-proxy:${own}`,
      etcd: named('etcd'),
      'etcd-patch': patch === undefined ? named('etcd') : etcdImage(patch),
      coredns: named('coredns'),
      pause: named('pause'),
      ...componentImages,
      ...(etcdBridge && { 'etcd-bridge': etcdBridge.image }),
      agnhost: text`registry.k8s.io/e2e-test-images/agnhost:${agnhost}`,
    },
    imageSet: 'assembled-4',
    settings,
    tags,
  };
}
