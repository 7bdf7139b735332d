import type { Event, Node } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../api/api-lists.ts';
import type { ApiRead, ListRead } from '../api/api-reads.ts';

/** An explanation does without what comes later. */
export const TROUBLE_READS_MS = 6000;

const MOST_WARNINGS = 40;
const MOST_CONDITIONS = 100;

/** Only the message, which comes last and in quotes, may contain the separator. */
const rowOf = (fields: readonly (string | undefined)[], message = '', length: number): string =>
  [...fields.map((field = '') => field.replaceAll(/[|\n]/g, ' ')), JSON.stringify(message.slice(0, length))].join('|');

function warningRows({ metadata, series, lastTimestamp, eventTime, ...event }: Named<Event>): readonly string[] {
  // Events have two forms. The API sends `null` for the times of the other one.
  const seen = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp;
  const { kind = '', name = '' } = event.involvedObject;
  return [rowOf([seen, `${kind}/${name}`, event.reason], event.message, 900)];
}

const warningsAt = (name: string, path: string): ListRead => ({
  name,
  list: { path, fields: 'type=Warning', keep: warningRows },
  print: (rows) => rows.toSorted().slice(-MOST_WARNINGS).join('\n'),
});

/** Ready must be True, and all other conditions must be False. */
const conditionRows = ({ metadata, status }: Named<Node>): readonly string[] =>
  (status?.conditions ?? [])
    .filter((condition) => condition.status !== (condition.type === 'Ready' ? 'True' : 'False'))
    .map(({ type, reason, message }) => rowOf([metadata.name, type, reason], message, 500));

/** What the cluster says about a failure. One control plane can answer them for all nodes. */
export const TROUBLE_READS: readonly ApiRead[] = [
  warningsAt('warnings', '/api/v1/events'),
  // Events have no index, so the API server reads all of them. Those of one namespace still come in time.
  warningsAt('systemwarnings', '/api/v1/namespaces/kube-system/events'),
  {
    name: 'conditions',
    list: { path: '/api/v1/nodes', keep: conditionRows },
    print: (rows) => rows.slice(0, MOST_CONDITIONS).join('\n'),
  },
];
