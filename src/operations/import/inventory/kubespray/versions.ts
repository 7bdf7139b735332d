import { compareVersions, isBefore } from '../../../../model/kubernetes-version.ts';
import type { LoadOptions } from '../../../../spec/load-cluster.ts';
import { plainVersion } from '../../../../util/plain-version.ts';
import { textOf } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import type { Machine } from './machine.ts';

/** The versions that kubewright installs with one release. */
export type Installed = Readonly<Record<'kubernetes' | 'containerd' | 'runc' | 'etcd', string>>;

export const kubernetesOf = (node: Machine): string => plainVersion(textOf(node.peek('kube_version')) ?? '');

/** The cluster file has no key for these versions, so the report says which ones replace them. */
export function leaveVersions(draft: Draft, machines: readonly Machine[], installed: Installed): void {
  for (const program of ['containerd', 'runc', 'etcd'] as const) {
    const release = program === 'etcd' ? ` with Kubernetes ${installed.kubernetes}` : '';
    for (const found of machines.flatMap((machine) => machine.take(`${program}_version`) ?? [])) {
      const pinned = plainVersion(textOf(found.value) ?? '');
      const isOlder = compareVersions(installed[program], pinned) < 0;
      const warning = isOlder ? '. Warning: that is older than yours' : '';
      draft.leave(
        found,
        `in a new cluster and in an upgrade, kubewright installs ${program} ${installed[program]}${release}${warning}`,
      );
    }
  }
}

/** The reason for a version of Kubernetes that the loader has rejected. */
export function whyVersionBlocks(first: Machine, [oldest]: LoadOptions['minors']): string {
  return oldest !== undefined && isBefore(kubernetesOf(first), oldest.minor)
    ? `adopt needs ${oldest.minor} or newer. Upgrade with Kubespray first`
    : 'adopt rejects this release of Kubernetes';
}
