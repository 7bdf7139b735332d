import type { DependentJson } from '../contract/plan.ts';
import type { Row } from './change-rows.ts';
import type { Paint } from './paint.ts';
import { groupsOf } from './findings.ts';

const SHOWN = 20;

/** Rows for the summary of a plan. Those that need `--allow` come first. */
export function dependentRows(dependents: readonly DependentJson[]): readonly Row[] {
  const rows = dependents
    .toSorted((a, b) => Number(a.allow === undefined) - Number(b.allow === undefined))
    .map(({ node, object, why }) => ({ label: `depends on ${node}`, work: [`${object} ${why}`] }));
  const rest = { label: '', work: [`and ${rows.length - SHOWN} more, which the details list`] };
  return rows.length > SHOWN ? [...rows.slice(0, SHOWN), rest] : rows;
}

/** One block for each node, with every object. */
export function dependentBlocks(dependents: readonly DependentJson[], paint: Paint): readonly string[] {
  const lineOf = ({ object, why, allow }: DependentJson): string =>
    `  ${object} ${why}${allow === undefined ? '' : ` (needs --allow ${allow})`}`;
  return groupsOf(dependents, ({ node }) => [node]).map((group) =>
    [paint.bold(`depends on ${group[0].node}`), ...group.map(lineOf)].join('\n'),
  );
}
