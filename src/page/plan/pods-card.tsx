import type { VNode } from 'preact';
import type { ConcernJson, NodeWorkloadsJson } from '../../contract/workloads.ts';
import { EFFECTS } from '../../render/workloads.ts';
import { useFilter, useFirst } from '../parts/long-lists.tsx';
import { Card, Mark, sentence, Table, type Tone } from '../parts/surfaces.tsx';
import type { PlanJson, DependentJson } from '../../contract/plan.ts';

interface Row extends Pick<ConcernJson, 'object' | 'why' | 'allow'> {
  readonly node: string;
  readonly tone: Tone;
  readonly effect: string;
}

/** What a plan does to pods and volumes. The worst comes first, and pods that only move come last. */
export function PodsCard({
  workloads = [],
  dependents = [],
}: Pick<PlanJson, 'workloads' | 'dependents'>): VNode | null {
  const { field, matches } = useFilter('Filter pods', { hasKey: false });
  const all = [...dependents.map(dependentRow), ...rowsOf(workloads)];
  const { shown, more } = useFirst(
    all.filter(({ node, object, effect }) => matches([node, object, effect])),
    10,
  );
  return all.length === 0 ? null : (
    <Card title="Workloads" tools={field}>
      <Table columns={['Effect', 'Object', 'Node', 'Details']}>
        {shown.map(({ node, tone, effect, object, why, allow }, index) => (
          <tr key={index}>
            <td>
              <Mark tone={tone}>{sentence(effect)}</Mark>
            </td>
            <th scope="row" class="mono">
              {object}
            </th>
            <td>{node}</td>
            <td class="muted wraps">
              {why} {allow !== undefined && <code class="tag warn">--allow {allow}</code>}
            </td>
          </tr>
        ))}
      </Table>
      {more}
    </Card>
  );
}

function dependentRow(dependent: DependentJson): Row {
  return { ...dependent, effect: 'depends on the node', tone: dependent.allow === undefined ? 'warn' : 'bad' };
}

function rowsOf(workloads: readonly NodeWorkloadsJson[]): readonly Row[] {
  const concerns = workloads.flatMap(({ node, concerns: own }) => own.map((concern) => ({ ...concern, node })));
  return [
    ...Object.entries(EFFECTS).flatMap(([kind, effect]) =>
      concerns
        .filter((concern) => concern.effect === kind)
        .map((concern): Row => ({ ...concern, effect, tone: concern.allow === undefined ? 'warn' : 'bad' })),
    ),
    ...workloads.flatMap(({ node, moves }) =>
      moves.map(({ pod, owner }): Row => ({
        node,
        tone: 'info',
        effect: 'moves',
        object: `pod ${pod}`,
        why: `${owner} starts it on another node`,
      })),
    ),
  ];
}
