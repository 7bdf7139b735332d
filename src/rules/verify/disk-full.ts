import type { DiskFact } from '../../facts/machine/resources.ts';
import { defineRule, complainOf } from '../rule.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyRule, VerifyInput } from './verify-input.ts';
import { megabytes } from '../../util/megabytes.ts';

function lineOf({ mountPoint, paths, sizeBytes, freeBytes, lacks }: DiskFact): string {
  const left = lacks === 'inodes' ? 'hardly any inodes' : `${megabytes(freeBytes)} of ${megabytes(sizeBytes)}`;
  return `${mountPoint} has ${left} left, and holds ${paths.join(', ')}`;
}

/** The kubelet watches only its own disk and that of the images (kubernetes 103032). */
export const neededDiskFull: VerifyRule = defineRule({
  code: 'disk-full',
  severity: 'warning',
  title: 'a disk that the node needs is full, or nearly so',
  why: 'logs and audit events are lost, new containers may not start, and etcd stops if it cannot write',
  fix: 'free or add space on the node. To find the largest folders, run du -xh -d 2 on the mount point',
  probes: () => [{ probe: 'resources' }],
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'disks', ({ resources }) => {
        if (resources?.disks.length === 0)
          return [{ node: node.name, what: 'disks', why: 'df did not answer in time' }];
        const full = resources?.disks.filter(({ lacks }) => lacks !== undefined) ?? [];
        return complainOf(full.map(lineOf), { node: node.name });
      }),
    ),
});
