import type { VNode } from 'preact';
import type { StatusJson } from '../../contract/status.ts';
import { formatAge } from '../../render/duration.ts';
import { megabytes } from '../../util/megabytes.ts';
import { Card, Mark, Table } from '../parts/surfaces.tsx';

export function BackupsCard({
  status: { nodes, time, snapshotsEveryHours, uploadsTo },
}: {
  readonly status: StatusJson;
}): VNode {
  const ago = (since: string): string => `${formatAge(Date.parse(time) - Date.parse(since))} ago`;
  if (snapshotsEveryHours === undefined && nodes.every(({ lastSnapshot }) => lastSnapshot === undefined))
    return (
      <Card title="Backups">
        <p class="line muted">
          The control planes take no snapshots of etcd. To schedule them, set <code>spec.backup</code>.
        </p>
      </Card>
    );
  return (
    <Card title="Backups" note={uploadsTo && `uploaded to ${uploadsTo}`}>
      <Table columns={['Node', 'Last snapshot', 'Size', 'Kept', ...(uploadsTo === undefined ? [] : ['Last upload'])]}>
        {nodes
          .filter(({ role }) => role === 'control-plane')
          .map(({ name, reached, lastSnapshot, lastUpload, failedUpload }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>
                {lastSnapshot === undefined ? (
                  <span class="muted">{reached ? 'none yet' : 'unknown'}</span>
                ) : (
                  ago(lastSnapshot.time)
                )}
              </td>
              <td>{lastSnapshot && megabytes(lastSnapshot.sizeBytes)}</td>
              <td>{lastSnapshot?.kept}</td>
              {uploadsTo !== undefined && (
                <td class="wraps">
                  {failedUpload ? (
                    <Mark tone="bad">{`Failed ${ago(failedUpload.time)}: ${failedUpload.why}`}</Mark>
                  ) : (
                    lastUpload && ago(lastUpload.time)
                  )}
                </td>
              )}
            </tr>
          ))}
      </Table>
    </Card>
  );
}
