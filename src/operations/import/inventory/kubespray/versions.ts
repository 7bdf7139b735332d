import { compareVersions, isBefore } from '../../../../model/kubernetes-version.ts';
import { RUNTIME_KEYS } from '../../../../model/runtime-versions.ts';
import type { LoadOptions } from '../../../../spec/load-cluster.ts';
import { plainVersion } from '../../../../util/plain-version.ts';
import { textOf } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import type { Machine } from './machine.ts';

/** The versions that kubewright installs with one release. */
export type Installed = Readonly<Record<'kubernetes' | 'containerd' | 'runc' | 'etcd', string>>;

export const kubernetesOf = (node: Machine): string => plainVersion(textOf(node.peek('kube_version')) ?? '');

const minorOf = (version: string): string => version.replace(/\.\d+$/, '');

/**
 * Converts a newer patch release of containerd or runc that all nodes have.
 * For other versions, the report says which ones replace them.
 */
export function draftVersions(draft: Draft, nodes: readonly Machine[], etcd: Machine, installed: Installed): void {
  for (const program of ['containerd', 'runc', 'etcd'] as const) {
    const release = program === 'etcd' ? ` with Kubernetes ${installed.kubernetes}` : '';
    const ofNodes = new Set(nodes.map((node) => plainVersion(textOf(node.peek(`${program}_version`)) ?? '')));
    for (const machine of new Set([...nodes, etcd])) {
      const found = machine.take(`${program}_version`);
      if (found === undefined) continue;
      const pinned = plainVersion(textOf(found.value) ?? '');
      const isOlder = compareVersions(installed[program], pinned) < 0;
      const warning = isOlder ? '. Warning: that is older than yours' : '';
      const why = `in a new cluster and in an upgrade, kubewright installs ${program} ${installed[program]}${release}${warning}`;
      if (pinned === installed[program]) draft.skip(found);
      else if (program === 'etcd' || !isOlder || minorOf(pinned) !== minorOf(installed[program]))
        draft.leave(found, why);
      else if (ofNodes.size === 1 && ofNodes.has(pinned))
        draft.set(['spec', 'containerd', RUNTIME_KEYS[program]], { ...found, value: pinned });
      else
        draft.leave(
          found,
          `${why}. The nodes differ, so write one for all as spec.containerd.${RUNTIME_KEYS[program]}`,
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
