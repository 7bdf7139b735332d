import type { ReportJson } from '../../contract/report.ts';
import type { StatusJson } from '../../contract/status.ts';
import { count } from '../../util/count.ts';
import type { Aged } from '../data/answers.ts';
import { sentence, type Tone } from '../parts/surfaces.tsx';
import type { NodeHealth } from './node-health.ts';

type Headline = readonly [Tone, string];

const READY = 'All nodes are ready';

/** Whether every machine has answered, and none was ever a node. */
export const isBare = ({ via, nodes }: StatusJson): boolean =>
  via === null && nodes.every(({ reached, firstToExpire }) => reached && firstToExpire === null);

const found = (report: ReportJson | undefined, severity: string): number =>
  report?.findings.filter((finding) => finding.severity === severity).length ?? 0;

/** The worst that is known, in one line. It is good only with a report that is `ok` and has no warning. */
export function headlineOf(
  status: StatusJson,
  nodes: readonly NodeHealth[],
  findings: Aged<ReportJson> | undefined,
): Headline {
  const [fault] = status.faults ?? [];
  if (fault !== undefined) return ['bad', sentence(fault.title)];
  if (isBare(status)) return ['quiet', 'No cluster on these machines yet'];
  if (status.timedOut?.hidesCluster === true) return ['warn', `No answer within ${status.timedOut.seconds} s`];
  if (status.via === null) return ['bad', 'The API does not answer'];
  const troubled = nodes.filter(({ tone }) => tone !== 'good');
  if (troubled.length === 0) return headlineOfChecks(status, findings);
  const isBad = troubled.some(({ tone }) => tone === 'bad') || found(findings?.value, 'error') > 0;
  return [isBad ? 'bad' : 'warn', `${count(troubled.length, 'node needs', 'nodes need')} attention`];
}

function headlineOfChecks(status: StatusJson, findings: Aged<ReportJson> | undefined): Headline {
  if (findings?.failure !== undefined) return ['warn', `${READY}, but the checks could not run`];
  const report = findings?.value;
  if (report === undefined) return ['busy', `${READY}, the checks are pending`];
  if (found(report, 'error') > 0) return ['bad', `${READY}, with ${count(found(report, 'error'), 'error')}`];
  if (status.unknown.length + report.unknown.length > 0) return ['warn', `${READY}, but some checks have no answer`];
  if (found(report, 'warning') > 0) return ['warn', `${READY}, with ${count(found(report, 'warning'), 'warning')}`];
  return report.ok ? ['good', READY] : ['warn', `${READY}, but the checks did not pass`];
}
