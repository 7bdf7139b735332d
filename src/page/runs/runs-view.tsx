import type { VNode } from 'preact';
import type { RunSummary } from '../../contract/page.ts';
import { formatDuration } from '../../render/duration.ts';
import { count } from '../../util/count.ts';
import { useFirst } from '../parts/long-lists.tsx';
import { Heading, Mark } from '../parts/surfaces.tsx';
import { RUN_STATES, RunView, startWords } from './run-view.tsx';

/** Without a chosen run, it follows the newest. */
export function RunsView({
  runs,
  chosen,
}: {
  readonly runs: readonly RunSummary[];
  readonly chosen: string | undefined;
}): VNode {
  const { shown, more } = useFirst(runs, 12);
  const run = runs.find(({ id }) => id === chosen) ?? runs[0];
  if (run === undefined)
    return (
      <Heading title="No runs yet" tone="quiet">
        Runs from this workstation appear here as soon as they start. Try <code>kubewright apply</code>.
      </Heading>
    );
  return (
    <div class="runs">
      <nav aria-label="Runs">
        {shown.map(({ id, command = 'run', state, steps, startedAt, durationMs }) => (
          <a key={id} href={`#runs/${id}`} aria-current={id === run.id ? 'true' : undefined}>
            <Mark tone={RUN_STATES[state].tone}>
              {command} <span class="unseen">{RUN_STATES[state].words}</span>
            </Mark>
            <span class="muted">{durationMs !== undefined && formatDuration(durationMs)}</span>
            <small class="muted">
              {startWords(startedAt)} · {count(steps, 'step')}
            </small>
          </a>
        ))}
        {more}
      </nav>
      <div class="stack">
        <RunView key={run.id} run={run} />
      </div>
    </div>
  );
}
