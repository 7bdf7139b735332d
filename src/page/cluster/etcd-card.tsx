import type { VNode } from 'preact';
import type { StatusJson } from '../../contract/status.ts';
import { megabytes } from '../../util/megabytes.ts';
import { Card, Mark, Meter, Table } from '../parts/surfaces.tsx';

export function EtcdCard({ members }: { readonly members: StatusJson['etcd'] }): VNode | null {
  if (members.length === 0) return null;
  return (
    <Card title="etcd">
      <Table columns={['Member', 'State', 'Role', 'Database']}>
        {members.map(({ id, name, address, leader, learner, healthy, alarms, database }) => (
          <tr key={id}>
            <th scope="row" title={id}>
              {name === '' ? `${address ?? ''} (not started)` : name}
            </th>
            <td>
              <Mark tone={healthy && alarms.length === 0 ? 'good' : 'bad'}>
                {[healthy ? 'Healthy' : 'Unhealthy', ...alarms.map((alarm) => `alarm ${alarm}`)].join(', ')}
              </Mark>
            </td>
            <td class="muted">{leader ? <span class="tag info">Leader</span> : learner ? 'Learner' : 'Follower'}</td>
            <td
              title={database?.quotaBytes === undefined ? undefined : `The quota is ${megabytes(database.quotaBytes)}`}
            >
              {database?.quotaBytes !== undefined && <Meter share={database.sizeBytes / database.quotaBytes} />}
              {database === undefined ? <span class="muted">unknown</span> : megabytes(database.sizeBytes)}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
