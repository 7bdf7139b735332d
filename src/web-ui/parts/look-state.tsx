import type { VNode } from 'preact';
import type { Failure } from '../../contract/page.ts';
import { formatAge } from '../../render/duration.ts';
import type { Aged, Look } from '../data/answers.ts';
import { FindingList } from './finding-list.tsx';
import { Icon } from './icon.tsx';
import { Fact, Mark, Output, sentence } from './surfaces.tsx';

/** Longer than the pause between two looks at the status, so that the words do not flicker. */
const FRESH_MS = 10_000;

/** An error with its code, its details and the next thing to do, as on the terminal. */
export function FailureNote({ failure: { error, report } }: { readonly failure: Failure }): VNode {
  const isPassing = error.code === 'locked';
  return (
    <section class={`note ${isPassing ? 'warn' : 'bad'}`} role="alert">
      <header>
        <Mark tone={isPassing ? 'warn' : 'bad'}>{sentence(error.message)}</Mark>
        <code class="tag">{error.code}</code>
      </header>
      {report === undefined ? <Output lines={error.details} /> : <FindingList report={report} />}
      <dl class="facts">
        <Fact label="Next">{error.hint}</Fact>
      </dl>
    </section>
  );
}

/** Stands for the value of a look that has none. */
export function Awaited({
  look: { failure, progress },
  waiting,
}: {
  readonly look: Look<unknown>;
  readonly waiting: string;
}): VNode {
  if (failure !== undefined) return <FailureNote failure={failure} />;
  return (
    <p class="empty" role="status">
      <Mark tone="busy">{sentence(progress ?? waiting)}</Mark>
    </p>
  );
}

const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

/** How old an answer is, and why it is stale. */
export function Age({ answer: { atMs, whyStale } }: { readonly answer: Aged<unknown> }): VNode | null {
  if (atMs === undefined) return null;
  const ageMs = Date.now() - atMs;
  if (whyStale === undefined)
    return <span class="muted">Updated {ageMs < FRESH_MS ? 'just now' : `${formatAge(ageMs)} ago`}</span>;
  return (
    <span class="age">
      <Mark tone="warn">{`As of ${TIME.format(atMs)}, ${formatAge(ageMs)} ago: ${whyStale}`}</Mark>
    </span>
  );
}

/** The age of the first look, and a button that repeats all of them. */
export function Refresh({
  looks,
  label,
}: {
  readonly looks: readonly [Look<unknown>, ...Look<unknown>[]];
  readonly label: string;
}): VNode {
  return (
    <div class="tools">
      <Age answer={looks[0]} />
      <button
        type="button"
        class="button"
        data-key="r"
        aria-keyshortcuts="r"
        title="Key r"
        onClick={() => looks.forEach(({ refresh }) => refresh())}
      >
        <Icon name={looks.some(({ isBusy }) => isBusy) ? 'busy' : 'refresh'} />
        {label}
      </button>
    </div>
  );
}
