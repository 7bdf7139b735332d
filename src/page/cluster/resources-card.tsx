import type { VNode } from 'preact';
import type { StatusNodeJson } from '../../contract/status.ts';
import { Card, Table, Meter } from '../parts/surfaces.tsx';
import { count } from '../../util/count.ts';
import { megabytes } from '../../util/megabytes.ts';

const GIGABYTE = 1e9;

const sizeWords = (bytes: number): string =>
  bytes < GIGABYTE ? megabytes(bytes) : `${(bytes / GIGABYTE).toFixed(1)} GB`;

interface Use {
  readonly name: string;
  readonly share?: number;
  readonly words: string;
}

function spaceUse(name: string, sizeBytes: number, freeBytes: number): Use {
  const usedBytes = Math.max(0, sizeBytes - freeBytes);
  return {
    name,
    share: usedBytes / Math.max(1, sizeBytes),
    words: `${sizeWords(usedBytes)} of ${sizeWords(sizeBytes)}`,
  };
}

export function ResourcesCard({ resources }: Pick<StatusNodeJson, 'resources'>): VNode | null {
  if (resources === undefined) return null;
  const { system, kernel, architecture, cpus, load, memoryBytes, freeMemoryBytes, pods, disks } = resources;
  const uses: readonly Use[] = [
    { name: 'Processor', share: load / cpus, words: `load ${load.toFixed(2)} on ${count(cpus, 'core')}` },
    spaceUse('Memory', memoryBytes, freeMemoryBytes),
    ...disks.map(({ mountPoint, sizeBytes, freeBytes }) => spaceUse(`Disk ${mountPoint}`, sizeBytes, freeBytes)),
    { name: 'Pods', words: String(pods) },
    { name: 'System', words: `${system}, kernel ${kernel}, ${architecture}` },
  ];
  return (
    <Card title="Resources">
      <Table columns={['Resource', 'In use']}>
        {uses.map(({ name, share, words }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td class="wraps">
              {share !== undefined && <Meter share={share} />}
              {words}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
