import type { VNode } from 'preact';
import type { ReportJson } from '../../contract/report.ts';
import type { StatusJson } from '../../contract/status.ts';
import { formatAge } from '../../render/duration.ts';
import { count } from '../../util/count.ts';
import type { Look } from '../data/use-look.ts';
import { Faults } from '../parts/faults.tsx';
import { FindingList } from '../parts/finding-list.tsx';
import { Awaited, Refresh } from '../parts/look-state.tsx';
import { Card, Heading, Mark, sentence, type Tone } from '../parts/surfaces.tsx';
import { AddonsCard } from './addons-card.tsx';
import { BackupsCard } from './backups-card.tsx';
import { CertificatesCard } from './certificates-card.tsx';
import { ClusterFigures } from './cluster-figures.tsx';
import { EndpointCard } from './endpoint-card.tsx';
import { EtcdCard } from './etcd-card.tsx';
import { healthOfNodes, type NodeHealth } from './node-health.ts';
import { NodesCard } from './nodes-card.tsx';
import type { ClusterLooks } from './use-cluster-looks.ts';

export function ClusterView({
  looks: { status: look, findings, certificates },
}: {
  readonly looks: ClusterLooks;
}): VNode {
  const refresh = <Refresh looks={[look, findings, certificates]} label="Refresh" />;
  const status = look.value;
  if (status === undefined)
    return (
      <>
        <Heading title="Cluster" actions={refresh} />
        <Awaited look={look} waiting="looking at the machines" />
      </>
    );
  const nodes = healthOfNodes(status);
  const [tone, title] = verdictOf(status, nodes, findings.value);
  return (
    <>
      <Heading title={title} tone={tone} actions={refresh}>
        {status.via === null
          ? 'This is what the machines report.'
          : `Kubernetes ${status.kubernetes ?? ''}, reported by ${status.via}`}
        {status.timedOut && ` · ${status.timedOut.hint} for kubewright ui`}
      </Heading>
      <Faults faults={status.faults} />
      <ClusterFigures status={status} nodes={nodes} />
      {!isBare(status) && <FindingsCard look={findings} status={status} />}
      <NodesCard
        nodes={nodes}
        findings={findings.value?.findings ?? []}
        certificates={certificates.value?.certificates ?? []}
      />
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
    </>
  );
}

/** Whether every machine has answered, and none was ever a node. */
const isBare = ({ via, nodes }: StatusJson): boolean =>
  via === null && nodes.every(({ reached, firstToExpire }) => reached && firstToExpire === null);

/** The worst that is known, in one line. */
function verdictOf(
  status: StatusJson,
  nodes: readonly NodeHealth[],
  report: ReportJson | undefined,
): readonly [Tone, string] {
  const [fault] = status.faults ?? [];
  if (fault !== undefined) return ['bad', sentence(fault.title)];
  if (isBare(status)) return ['quiet', 'No cluster on these machines yet'];
  if (status.timedOut?.hidesCluster === true) return ['warn', `No answer within ${status.timedOut.seconds} s`];
  if (status.via === null) return ['bad', 'The API does not answer'];
  const troubled = nodes.filter(({ tone }) => tone !== 'good');
  const found = (severity: string): number =>
    report?.findings.filter((finding) => finding.severity === severity).length ?? 0;
  const tone = troubled.some((node) => node.tone === 'bad') || found('error') > 0 ? 'bad' : 'warn';
  if (troubled.length > 0) return [tone, `${count(troubled.length, 'node needs', 'nodes need')} attention`];
  if (found('error') > 0) return [tone, `All nodes are ready, with ${count(found('error'), 'error')}`];
  if ([...status.unknown, ...(report?.unknown ?? [])].length > 0)
    return [tone, 'All nodes are ready, but some checks have no answer'];
  return found('warning') > 0
    ? [tone, `All nodes are ready, with ${count(found('warning'), 'warning')}`]
    : ['good', 'All nodes are ready'];
}

function FindingsCard({ look, status }: { readonly look: Look<ReportJson>; readonly status: StatusJson }): VNode {
  // One entry is enough for a machine that does not answer.
  const silent = new Set(status.nodes.flatMap(({ name, inFile, reached }) => (inFile && !reached ? [name] : [])));
  const report = look.value && {
    findings: look.value.findings,
    unknown: [...status.unknown, ...look.value.unknown.filter(({ node = '' }) => !silent.has(node))],
  };
  const note =
    look.atMs === undefined
      ? undefined
      : `checked ${formatAge(Date.now() - look.atMs)} ago, without the probe pods of kubewright verify`;
  return (
    <Card title="Findings" note={note}>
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
  );
}
