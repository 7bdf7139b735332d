import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { Pulse, RunSummary } from '../../contract/page.ts';
import { formatDuration } from '../../render/duration.ts';
import { count } from '../../util/count.ts';
import type { Aged } from '../data/answers.ts';
import { Command } from '../parts/command.tsx';
import { useFirst } from '../parts/long-lists.tsx';
import { Age, FailureNote } from '../parts/look-state.tsx';
import { Heading, Mark } from '../parts/surfaces.tsx';
import { RunView, startWords, resultOfRun } from './run-view.tsx';

interface Props {
  readonly pulse: Aged<Pulse>;
  /** Without it, the view follows the newest run. */
  readonly chosen: string | undefined;
}

export function RunsView({ pulse, chosen = '' }: Props): VNode | null {
  const { runs = [], unread } = pulse.value ?? {};
  const { shown, more } = useFirst(runs, 12);
  const run = chosen === '' ? runs[0] : runs.find(({ id }) => id === chosen);
  if (pulse.value === undefined) return null;
  if (unread !== undefined) return <FailureNote failure={unread} />;
  if (runs.length === 0 && chosen === '')
    return (
      <Heading title="No runs yet" tone="quiet">
        Runs from this workstation appear here as soon as they start. Try <Command words="kubewright apply" />
      </Heading>
    );
  return (
    <div class="runs">
      <nav aria-label="Runs">
        {shown.map((each) => (
          <RunLink key={each.id} run={each} isCurrent={each === run} />
        ))}
        {more}
      </nav>
      <div class="stack">
        {run === undefined ? (
          <Heading title="No such run" tone="warn">
            The web UI has the last 100 runs on this cluster from this workstation. The link leads to none of them.
          </Heading>
        ) : (
          <ChosenRun key={run.id} run={run} isNewest={run === runs[0]} pulse={pulse} />
        )}
      </div>
    </div>
  );
}

/** A large run is slow to draw, so one that has ended is not drawn again with every pulse. */
function ChosenRun({
  run,
  isNewest,
  pulse,
}: Pick<Props, 'pulse'> & { readonly run: RunSummary; readonly isNewest: boolean }): VNode {
  const isStale = pulse.whyStale !== undefined;
  const isMoving = isStale || run.state === 'running';
  return useMemo(
    () => (
      <RunView run={run} isNewest={isNewest} seenMs={pulse.atMs ?? 0} actions={isStale && <Age answer={pulse} />} />
    ),
    [isMoving ? pulse : JSON.stringify(run), isNewest],
  );
}

function RunLink({ run, isCurrent }: { readonly run: RunSummary; readonly isCurrent: boolean }): VNode {
  const { id, command = 'run', changes, steps, startedAt, durationMs } = run;
  const { tone, words } = resultOfRun(run);
  return (
    <a href={`#runs/${id}`} aria-current={isCurrent ? 'true' : undefined}>
      <Mark tone={tone}>
        {command} <span class="unseen">{words}</span>
      </Mark>
      <span class="muted">{durationMs !== undefined && formatDuration(durationMs)}</span>
      {changes !== undefined && <small>{changes}</small>}
      <small class="muted">
        {startWords(startedAt)} · {count(steps, 'step')}
      </small>
    </a>
  );
}
