import type { VNode } from 'preact';
import type { CertificateListJson } from '../../contract/certificate-list.ts';
import type { ReportJson } from '../../contract/report.ts';
import type { StatusJson } from '../../contract/status.ts';
import { formatAge } from '../../render/duration.ts';
import { groupsOf } from '../../render/findings.ts';
import { serversOutOfService } from '../../render/servers-out-of-service.ts';
import { megabytes } from '../../util/megabytes.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { Look } from '../data/answers.ts';
import { Faults } from '../parts/faults.tsx';
import { FindingList } from '../parts/finding-list.tsx';
import { Age, Awaited, Refresh } from '../parts/look-state.tsx';
import { Card, Fact, Heading, Mark, Meter, sentence, Shown, Table, type Tone } from '../parts/surfaces.tsx';
import { CertificatesCard } from './certificates-card.tsx';
import { ClusterFigures } from './cluster-figures.tsx';
import { headlineOf, isBare } from './headline.ts';
import { healthOfNodes } from './node-health.ts';
import { NodesCard } from './nodes-card.tsx';

interface Props {
  readonly look: Look<StatusJson>;
  readonly findings: Look<ReportJson>;
  readonly certificates: Look<CertificateListJson>;
}

export function ClusterView({ look, findings, certificates }: Props): VNode {
  const refresh = <Refresh looks={[look, findings, certificates]} label="Refresh" />;
  const status = look.value;
  if (status === undefined)
    return (
      <Shown answer={look}>
        <Heading title="Cluster" actions={refresh} />
        <Awaited look={look} waiting="inspecting the machines" />
      </Shown>
    );
  const nodes = healthOfNodes(status);
  // Next to a stale status, the heading only says what was last seen.
  const isUsable = findings.whyStale === undefined || look.whyStale !== undefined;
  const [tone, title] = headlineOf(status, nodes, isUsable ? findings : undefined);
  return (
    <Shown answer={look}>
      <Heading title={title} tone={tone} actions={refresh}>
        {status.via === null
          ? 'This is what the machines report.'
          : `Kubernetes ${status.kubernetes ?? ''}, reported by ${status.via}`}
        {status.timedOut && ` · ${status.timedOut.hint} for kubewright ui`}
      </Heading>
      <Faults faults={status.faults} />
      <ClusterFigures status={status} nodes={nodes} />
      {!isBare(status) && <FindingsCard look={findings} status={status} />}
      <NodesCard nodes={nodes} findings={findings} certificates={certificates} />
      <AddonsCard addons={status.addons ?? []} />
      <div class="columns">
        <div>
          <EtcdCard members={status.etcd} />
          <EndpointCard status={status} />
          <BackupsCard status={status} />
        </div>
        <div>
          <CertificatesCard look={certificates} />
        </div>
      </div>
    </Shown>
  );
}

function FindingsCard({ look, status }: { readonly look: Look<ReportJson>; readonly status: StatusJson }): VNode {
  // One entry is enough for a machine that does not answer.
  const silent = new Set(status.nodes.flatMap(({ name, inFile, reached }) => (inFile && !reached ? [name] : [])));
  const report = look.value && {
    findings: look.value.findings,
    unknown: [...status.unknown, ...look.value.unknown.filter(({ node = '' }) => !silent.has(node))],
  };
  return (
    <Shown answer={look}>
      <Card title="Findings" note="without the probe pods of kubewright verify" tools={<Age answer={look} />}>
        {report === undefined ? (
          <Awaited look={look} waiting="checking the cluster" />
        ) : report.findings.length + report.unknown.length === 0 ? (
          <p class="line">
            <Mark tone="good">Nothing found</Mark>
          </p>
        ) : (
          <FindingList report={report} next={look.value?.next} />
        )}
      </Card>
    </Shown>
  );
}

type Addons = NonNullable<StatusJson['addons']>;

const TONES: Readonly<Record<Addons[number]['state'], Tone>> = {
  healthy: 'good',
  unhealthy: 'bad',
  unfinished: 'warn',
  absent: 'warn',
  'handed-over': 'quiet',
  unknown: 'quiet',
};

function AddonsCard({ addons }: { readonly addons: Addons }): VNode | null {
  return addons.length === 0 ? null : (
    <Card title="Add-ons">
      <Table columns={['Add-on', 'State', 'Namespace', 'Version']}>
        {addons.map(({ name, type, namespace, version, inFile, state, problems }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>
              <Mark tone={TONES[state]}>
                {sentence(state.replace('-', ' '))}
                <span class="muted wraps">
                  {[...(inFile ? [] : ['not in the cluster file']), ...problems].map((words) => ` · ${words}`)}
                </span>
              </Mark>
            </td>
            <td class="muted">{namespace}</td>
            <td class="mono">{type === 'chart' ? version : <span class="muted">manifests</span>}</td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}

function BackupsCard({
  status: { nodes, time, snapshotsEveryHours, uploadsTo },
}: {
  readonly status: StatusJson;
}): VNode {
  const ago = (since: string): string => `${formatAge(Date.parse(time) - Date.parse(since))} ago`;
  if (snapshotsEveryHours === undefined && nodes.every(({ lastSnapshot }) => lastSnapshot === undefined))
    return (
      <Card title="Backups">
        <p class="line muted">
          The control planes take no snapshots of etcd, because <code>spec.backup.everyHours</code> is 0.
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

/** How the API is reached, and who is changing the cluster. */
function EndpointCard({ status: { endpoint, nodes, locks } }: { readonly status: StatusJson }): VNode {
  const { virtualAddress, external } = endpoint;
  const outOfService = serversOutOfService(endpoint.apiServers, nodes);
  return (
    <Card title="API">
      <dl class="facts wide">
        <Fact label="Endpoint">
          <code>{endpoint.server}</code>
        </Fact>
        {virtualAddress && (
          <Fact label="Virtual IP">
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

function EtcdCard({ members }: { readonly members: StatusJson['etcd'] }): VNode | null {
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
