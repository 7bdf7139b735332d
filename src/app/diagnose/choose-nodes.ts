import type { ReportJson } from '../../contract/report.ts';
import type { StatusJson } from '../../contract/status.ts';
import type { RunEvent } from '../../engine/events.ts';

/** The logs of a node have up to some megabytes, and nobody reads those of a thousand. */
const MOST_WORKERS = 20;

interface Named {
  readonly name: string;
  readonly role: string;
}

export interface Signs {
  /** Nodes that the user has named. */
  readonly wanted: readonly string[];
  readonly status: StatusJson | undefined;
  readonly report: ReportJson | undefined;
  readonly lastRun: readonly RunEvent[];
}

/**
 * The nodes whose logs go into a bug report: all control planes, and the workers that the user has named.
 * Without names, those with a sign of trouble come first.
 */
export function chooseNodes<N extends Named>(
  nodes: readonly N[],
  { wanted, status, report, lastRun }: Signs,
): readonly N[] {
  const workers = new Set(nodes.flatMap(({ name, role }) => (role === 'worker' ? [name] : [])));
  const troubled = [
    ...lastRun.flatMap((event) => (event.type === 'step.failed' ? [event.node] : [])),
    ...(status?.nodes ?? []).flatMap(({ name, ready, conditions }) =>
      ready === false || conditions.length > 0 ? [name] : [],
    ),
    ...(report?.findings ?? []).map(({ node }) => node),
  ];
  const ranked = [...new Set([...troubled, ...workers])].filter((name) => name !== undefined && workers.has(name));
  const chosen = new Set(wanted.length > 0 ? wanted : ranked.slice(0, MOST_WORKERS));
  return nodes.filter(({ name }) => !workers.has(name) || chosen.has(name));
}
