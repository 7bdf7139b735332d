import type { VNode } from 'preact';
import type { StatusJson } from '../../contract/status.ts';
import { groupsOf } from '../../render/findings.ts';
import { serversOutOfService } from '../../render/servers-out-of-service.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { Card, Fact, Mark } from '../parts/surfaces.tsx';

/** How the API is reached, and who is changing the cluster. */
export function EndpointCard({ status: { endpoint, nodes, locks } }: { readonly status: StatusJson }): VNode {
  const { virtualAddress, external } = endpoint;
  const outOfService = serversOutOfService(endpoint.apiServers, nodes);
  return (
    <Card title="API">
      <dl class="facts wide">
        <Fact label="Endpoint">
          <code>{endpoint.server}</code>
        </Fact>
        {virtualAddress && (
          <Fact label="Virtual address">
            <Mark tone={virtualAddress.heldBy.length === 1 ? 'good' : 'bad'}>
              <code>{virtualAddress.address}</code> on {virtualAddress.heldBy.join(' and ') || 'no reachable node'}
            </Mark>
          </Fact>
        )}
        {external && (
          <Fact label="External name">
            <code>{external}</code>
          </Fact>
        )}
        <Fact label="Ready servers">
          {endpoint.apiServers.length === 0 ? <Mark tone="bad">None</Mark> : nameRanges(endpoint.apiServers)}
        </Fact>
        {outOfService.length > 0 && (
          <Fact label="Running, but not in service">
            <Mark tone="bad">{nameRanges(outOfService)}</Mark>
          </Fact>
        )}
        {groupsOf(locks, ({ runId }) => [runId]).map((group) => (
          <Fact key={group[0].runId} label="Locked">
            {nameRanges(group.map(({ node }) => node))} by {group[0].owner}
            {group[0].ended && ', which has ended'}
          </Fact>
        ))}
      </dl>
    </Card>
  );
}
