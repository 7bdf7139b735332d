import type { ConcernJson, NodeWorkloadsJson } from '../contract/workloads.ts';
import { count } from '../util/count.ts';
import { nameRanges } from '../util/name-ranges.ts';
import type { Row } from './change-rows.ts';
import type { Paint } from './paint.ts';

/** The worst first. */
export const EFFECTS: Readonly<Record<ConcernJson['effect'], string>> = {
  'loses-data': 'loses data',
  ended: 'will be ended',
  'cannot-move': 'cannot move',
  'nowhere-to-go': 'nowhere to go',
  delays: 'may delay',
};

const OPERATIONS: Readonly<Record<NodeWorkloadsJson['operation'], string>> = {
  drain: 'drain',
  removal: 'removal',
  'kubelet-restart': 'restart of the kubelet',
  'static-pods': 'larger static pods',
  taints: 'new taints',
  restore: 'restore',
};

/** For each effect. */
const SHOWN = 5;

/** Rows for the summary of a plan. Concerns that need `--allow` come before the others of their effect. */
export function workloadRows(workloads: readonly NodeWorkloadsJson[]): readonly Row[] {
  const moving = workloads.filter(({ moves }) => moves.length > 0);
  const moves = moving.flatMap((each) => each.moves.map(({ pod }) => pod));
  const names = moves.length <= SHOWN ? `: ${moves.join(', ')}` : '';
  const all = workloads
    .flatMap(({ node, concerns }) => concerns.map((concern) => ({ node, ...concern })))
    .toSorted((a, b) => Number(a.allow === undefined) - Number(b.allow === undefined));
  return [
    ...(moves.length === 0
      ? []
      : [
          {
            label: 'moves',
            work: [`${count(moves.length, 'pod')} from ${nameRanges(moving.map(({ node }) => node))}${names}`],
          },
        ]),
    ...Object.entries(EFFECTS).flatMap(([effect, label]) => {
      const lines = all
        .filter((concern) => concern.effect === effect)
        .map(({ node, object, why }) => `${object} on ${node}: ${why}`);
      const more = lines.length > SHOWN ? [`and ${lines.length - SHOWN} more, which the details list`] : [];
      return [...lines.slice(0, SHOWN), ...more].map((line) => ({ label, work: [line] }));
    }),
  ];
}

/** One block for each node, with every pod. */
export function workloadBlocks(workloads: readonly NodeWorkloadsJson[], paint: Paint): readonly string[] {
  return workloads
    .filter(({ moves, concerns }) => moves.length + concerns.length > 0)
    .map(({ node, operation, moves, concerns }) =>
      [
        paint.bold(`workloads of ${node} (${OPERATIONS[operation]})`),
        ...concerns.map(
          ({ effect, object, why, allow }) =>
            `  ${paint.yellow(EFFECTS[effect])}: ${object}: ` +
            `${why}${allow === undefined ? '' : ` (needs --allow ${allow})`}`,
        ),
        ...moves.map(({ pod, owner }) => `  moves: pod ${pod}  ${paint.dim(owner)}`),
      ].join('\n'),
    );
}
