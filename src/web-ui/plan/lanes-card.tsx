import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { PlanReport } from '../../contract/page.ts';
import type { PlanActionJson, PlanJson, PlanStepJson } from '../../contract/plan.ts';
import { formatDuration } from '../../render/duration.ts';
import type { Place } from '../../render/plan-places.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { Arrows } from '../parts/arrows.tsx';
import { Drawer } from '../parts/drawer.tsx';
import { Icon } from '../parts/icon.tsx';
import { useFilter, useFirst } from '../parts/long-lists.tsx';
import { Card, Fact, Mark, Output, sentence } from '../parts/surfaces.tsx';
import { FileDiff } from './file-diff.tsx';
import { labelOf, movesOf, restartsOf, stagesOf, stageWords, type Lane } from './plan-lanes.ts';

interface Shared {
  readonly stages: ReadonlyMap<string, number>;
  readonly members: ReadonlySet<string>;
  /** Pods that move, by node. */
  readonly moves: ReadonlyMap<string, number>;
  readonly choose: (id: string) => void;
}

export function LanesCard({
  report: { plan, members },
  lanes,
}: {
  readonly report: PlanReport;
  readonly lanes: readonly Lane[];
}): VNode {
  const [chosen, choose] = useState<string | undefined>(undefined);
  const { field, matches } = useFilter('Filter nodes');
  const shared = useMemo(
    () => ({ stages: stagesOf(plan), members: new Set(members), moves: movesOf(plan), choose }),
    [plan, members],
  );
  const found = lanes.map((lane) => lane.filter(({ label }) => matches([label]))).filter(({ length }) => length > 0);
  const { shown, more } = useFirst(found, 20);
  const step = plan.steps.find(({ id }) => id === chosen);
  return (
    <Card
      title="Steps"
      note="a step waits only for steps with lower numbers. With a range, the nodes take turns"
      tools={field}
    >
      <Arrows between="steps">
        {shown.map((places, index) => (
          <LaneRow key={places[0]?.label} places={places} isFirst={index === 0} shared={shared} />
        ))}
      </Arrows>
      {found.length === 0 && <p class="empty">No node matches</p>}
      {more}
      {step && <StepDrawer step={step} plan={plan} onChoose={choose} />}
    </Card>
  );
}

function LaneRow({
  places,
  isFirst,
  shared,
}: {
  readonly places: readonly Place[];
  readonly isFirst: boolean;
  readonly shared: Shared;
}): VNode | null {
  const [first] = places;
  const { shown, more } = useFirst(
    first?.steps.toSorted((a, b) => (shared.stages.get(a.id) ?? 0) - (shared.stages.get(b.id) ?? 0)) ?? [],
    36,
  );
  if (first === undefined) return null;
  const moves = places.reduce((sum, { label }) => sum + (shared.moves.get(label) ?? 0), 0);
  return (
    <div class="lane" data-row>
      <div>
        <h3>
          {first.node === undefined
            ? sentence(labelOf(first))
            : nameRanges(places.map(({ label }) => label)).replaceAll(' to ', '\u00A0to\u00A0')}
        </h3>
        <p class="muted">
          {places.length === 1
            ? count(first.steps.length, 'step')
            : `The same on ${places.length} nodes, shown for ${first.label}`}
        </p>
        {moves > 0 && (
          <span class="badges">
            <span class="info">
              <Icon name="move" />
              {count(moves, 'pod moves', 'pods move')}
            </span>
          </span>
        )}
      </div>
      <div>
        <ol>
          {shown.map((step, index) => (
            <li key={step.id}>
              <StepButton
                step={step}
                stage={stageWords(places, first.steps.indexOf(step), shared.stages)}
                isFirst={isFirst && index === 0}
                shared={shared}
              />
            </li>
          ))}
        </ol>
        {more}
      </div>
    </div>
  );
}

interface StepButtonProps {
  readonly step: PlanStepJson;
  readonly stage: string;
  readonly isFirst: boolean;
  readonly shared: Shared;
}

function StepButton({ step, stage, isFirst, shared: { members, choose } }: StepButtonProps): VNode {
  const restarts = restartsOf(step, members);
  const files = step.actions.filter(({ file }) => file !== undefined).length;
  return (
    <button
      type="button"
      class={step.actions.length === 0 ? 'step proof' : 'step'}
      tabIndex={isFirst ? 0 : -1}
      onClick={() => choose(step.id)}
    >
      <span class="stage">{stage}</span>
      <span>
        {sentence(step.title)}
        <span class="badges">
          {files > 0 && (
            <span>
              <Icon name="file" />
              {count(files, 'file')}
            </span>
          )}
          {restarts.length > 0 && (
            <span class="warn" title={restarts.join(', ')}>
              <Icon name="refresh" />
              {count(restarts.length, 'restart')}
            </span>
          )}
        </span>
      </span>
    </button>
  );
}

interface Props {
  readonly step: PlanStepJson;
  readonly plan: PlanJson;
  readonly onChoose: (id: string | undefined) => void;
}

/** Everything that `plan --details` prints about a step. */
function StepDrawer({
  step: { id, title, why, needs, gates = [], takesDown = [], actions },
  plan,
  onChoose,
}: Props): VNode {
  const usualMs = plan.estimate?.stepsMs[id];
  const { shown, more } = useFirst(needs, 12);
  return (
    <Drawer title={sentence(title)} subtitle={id} onClose={() => onChoose(undefined)}>
      <dl class="facts">
        <Fact label="Why">{why}</Fact>
        {needs.length > 0 && (
          <Fact label="After">
            <span class="links">
              {shown.map(({ step, when }) => (
                <button key={step} type="button" class="tag mono" onClick={() => onChoose(step)}>
                  {when === 'finished' ? `${step} (even if it fails)` : step}
                </button>
              ))}
            </span>
            {more}
          </Fact>
        )}
        {gates.length > 0 && (
          <Fact label="Only if">
            <span class="lines">{gates.join('\n')}</span>
          </Fact>
        )}
        {takesDown.length > 0 && <Fact label="May stop">{takesDown.join(', ')}</Fact>}
        {usualMs !== undefined && <Fact label="Usually">{formatDuration(usualMs)}</Fact>}
      </dl>
      <ol class="actions">
        {actions.map((action, index) => (
          <Action key={`${id} ${index}`} action={action} texts={plan.texts} />
        ))}
      </ol>
    </Drawer>
  );
}

function Action({
  action: { title, file, command, restarts, knownAfter },
  texts,
}: {
  readonly action: PlanActionJson;
  readonly texts: PlanJson['texts'];
}): VNode {
  return (
    <li>
      <strong>{sentence(title)}</strong>
      {restarts !== undefined && <Mark tone="warn">Restarts {restarts}</Mark>}
      {file !== undefined && (
        <div class="card entries">
          <FileDiff file={file} texts={texts} isOpen />
        </div>
      )}
      <Output lines={command?.split('\n').map((line) => `$ ${line}`) ?? []} />
      {knownAfter !== undefined && <p class="muted">Known after this step: {knownAfter}</p>}
    </li>
  );
}
