import { classifyFlag } from '../../../model/flag-table.ts';
import type { Fields } from '../../../planners/documents/read-yaml.ts';
import { runningFlags, runningFlag, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';
import { spread } from './spread.ts';

/** Flags that kubelets in clouds usually have. They go into `kubelet.extraArgs`. */
const KEPT = /^(provider-id|image-credential-provider-(config|bin-dir))$/;

/** Whether `readCloud` gives this flag of a kubelet its place in the cluster file. */
export function isCloudFlag(flag: string, value: string): boolean {
  return KEPT.test(flag) || (flag === 'cloud-provider' && (value === 'external' || value === ''));
}

/** Reads `spec.cloudProvider` into the cluster file. Further addresses stay out, because a node can claim any. */
export function readCloud(nodes: readonly FoundNode[], notes: Notes): void {
  const flagsOf = (node: FoundNode): Fields =>
    Object.fromEntries(runningFlags(node, 'kubelet').filter(([flag]) => KEPT.test(flag)));
  spread(notes, new Map(nodes.map((node) => [node.name, flagsOf(node)])), {
    shared: ['spec', 'kubelet', 'extraArgs'],
    own: ['kubelet', 'extraArgs'],
    mayShare: (flag) => classifyFlag('kubelet', flag).scope === 'cluster',
  });
  for (const node of nodes)
    if ('image-credential-provider-config' in flagsOf(node))
      notes.keeps('the credential provider for images. Machines that join later must have its files too', node.name);
  const outside = nodes.filter((node) => runningFlag(node, 'kubelet', 'cloud-provider') !== 'external');
  notes.set(['spec', 'cloudProvider'], outside.length === 0 ? 'external' : undefined);
  if (outside.length === 0)
    notes.keeps(
      'the cloud controller. ' +
        'For signed kubelet certificates, list the addresses that it adds as extraAddresses of each node',
    );
  else if (outside.length < nodes.length)
    for (const { name } of outside)
      notes.reject('adopt-setting', 'the kubelet runs without --cloud-provider=external, which others have', {
        node: name,
        fix: 'give all kubelets this flag, or none',
      });
}
