import type { VNode } from 'preact';
import type { PlanActionJson, PlanJson, PlanStepJson } from '../../contract/plan.ts';
import { formatDuration } from '../../render/duration.ts';
import { Drawer } from '../parts/drawer.tsx';
import { useFirst } from '../parts/long-lists.tsx';
import { Fact, Mark, Output, sentence } from '../parts/surfaces.tsx';
import { FileDiff } from './file-diff.tsx';

interface Props {
  readonly step: PlanStepJson;
  readonly plan: PlanJson;
  readonly onChoose: (id: string | undefined) => void;
}

/** Everything that `plan --details` prints about a step. */
export function StepDrawer({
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
