import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Failure, RunPart, RunSummary } from '../../contract/page.ts';
import type { ReportJson } from '../../contract/report.ts';
import { formatDuration } from '../../render/duration.ts';
import { timeLeftWords } from '../../render/estimate-words.ts';
import { groupsOf } from '../../render/findings.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { askQuickly, isLost } from '../data/ask.ts';
import { repeat } from '../data/repeat.ts';
import { Arrows } from '../parts/arrows.tsx';
import { Command } from '../parts/command.tsx';
import { Drawer } from '../parts/drawer.tsx';
import { FindingList } from '../parts/finding-list.tsx';
import { useFirst } from '../parts/long-lists.tsx';
import { FailureNote } from '../parts/look-state.tsx';
import { Card, Fact, Heading, Mark, Meter, Output, percent, sentence, Table, type Tone } from '../parts/surfaces.tsx';
import { RunRecord, type StepRecord } from './run-record.ts';
import { lengthOf, stateOf, Timeline, type Span } from './timeline.tsx';

interface Result {
  readonly tone: Tone;
  readonly words: string;
}

const RUN_STATES: Readonly<Record<RunSummary['state'], Result>> = {
  running: { tone: 'busy', words: 'is running' },
  succeeded: { tone: 'good', words: 'succeeded' },
  failed: { tone: 'bad', words: 'failed' },
  refused: { tone: 'warn', words: 'was rejected' },
  cancelled: { tone: 'quiet', words: 'was stopped' },
  unfinished: { tone: 'warn', words: 'did not finish' },
};

export const resultOfRun = ({ state, failedChecks }: RunSummary): Result =>
  failedChecks === undefined ? RUN_STATES[state] : { tone: 'bad', words: 'ran, but the checks after it failed' };

const START = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' });
export const startWords = (time: string): string => START.format(new Date(time));

interface Props {
  readonly run: RunSummary;
  readonly isNewest: boolean;
  /** When the run was last seen in this state. The clock of an active run goes no further. */
  readonly seenMs: number;
  readonly actions: ComponentChildren;
}

export function RunView({ run, isNewest, seenMs, actions }: Props): VNode {
  const { record = new RunRecord(), checks, failure } = useRunRecord(run);
  const [chosen, choose] = useState('');
  const isLive = run.state === 'running';
  const startMs = Date.parse(run.startedAt);
  const span = { startMs, endMs: Math.max(startMs, isLive ? seenMs : 0, record.lastMs), isLive };
  const expectedEndMs = isLive ? record.expectedEndMs : undefined;
  const steps = [...record.steps.values()];
  const path = record.criticalPath();
  const open = record.steps.get(chosen);
  const failed = useFirst(inState(steps, 'failed'), 2);
  const left = isLive && record.haveStepsEnded ? AFTER_STEPS : timeLeftWords(expectedEndMs, seenMs);
  return (
    <>
      <Progress run={run} steps={steps} span={span} left={left} actions={actions} />
      {failure && <FailureNote failure={failure} />}
      <FailedChecks lines={run.failedChecks} report={checks} />
      {isNewest && <HowToContinue run={run} />}
      {failed.shown.map((step) => (
        <FailedStep key={step.id} step={step} />
      ))}
      {failed.more}
      {record.lastMs > 0 && (
        <Timeline steps={steps} path={path} span={span} expectedEndMs={expectedEndMs} onChoose={choose} />
      )}
      {path.length > 1 && <CriticalPath path={path} span={span} onChoose={choose} />}
      <Skipped steps={inState(steps, 'skipped')} />
      {open && <RunStepDrawer step={open} span={span} onClose={() => choose('')} />}
    </>
  );
}

const AFTER_STEPS = 'checking the result';

/** Earlier versions have kept only the `lines`. */
function FailedChecks({
  lines,
  report,
}: {
  readonly lines: readonly string[] | undefined;
  readonly report: ReportJson | undefined;
}): VNode | null {
  if (lines === undefined) return null;
  return (
    <Card title="Checks after the run">
      {report === undefined &&
        lines.map((line) => (
          <p key={line} class="line">
            <Mark tone="bad">{sentence(line)}</Mark>
          </p>
        ))}
      <FindingList
        report={report ?? { findings: [], unknown: [] }}
        next={{ text: 'fix the cause, then repeat the checks', command: 'kubewright verify' }}
      />
    </Card>
  );
}

/** A failed step and a failed check have their own advice. */
function HowToContinue({ run: { state, command, failedChecks } }: { readonly run: RunSummary }): VNode | null {
  if ((state !== 'unfinished' && state !== 'cancelled') || failedChecks !== undefined) return null;
  return (
    <section class="note warn" aria-label="Unfinished run">
      <dl class="facts">
        <Fact label="Next">
          <p>To continue, run the same command again. It starts from the current state of the nodes.</p>
          {/* The journal lacks the arguments that other commands need. */}
          {command === 'apply' && <Command words="kubewright apply" />}
        </Fact>
      </dl>
    </section>
  );
}

const inState = (steps: readonly StepRecord[], state: StepRecord['state']): readonly StepRecord[] =>
  steps.filter((step) => step.state === state);

interface ProgressProps extends Pick<Props, 'run' | 'actions'> {
  readonly steps: readonly StepRecord[];
  readonly span: Span;
  readonly left: string | undefined;
}

function Progress({ run, steps, span, left, actions }: ProgressProps): VNode {
  const done = inState(steps, 'succeeded').length;
  const { tone, words } = resultOfRun(run);
  const facts = [
    `${done} of ${count(run.steps, 'step')}`,
    formatDuration(run.durationMs ?? span.endMs - span.startMs),
    left ?? [],
    `started ${startWords(run.startedAt)}`,
    run.changes ?? [],
  ];
  return (
    <>
      <Heading title={`${run.command ?? 'The run'} ${words}`} tone={tone} actions={actions}>
        {facts.flat().join(' · ')}
      </Heading>
      <div class="progress" role="progressbar" aria-label="Steps" aria-valuemax={run.steps} aria-valuenow={done}>
        {(['succeeded', 'failed', 'running'] as const).map((state) => (
          <i
            key={state}
            class={state === 'running' && !span.isLive ? 'unfinished' : state}
            style={{ width: percent(inState(steps, state).length / run.steps) }}
          />
        ))}
      </div>
    </>
  );
}

function CriticalPath({
  path,
  span,
  onChoose,
}: {
  readonly path: readonly StepRecord[];
  readonly span: Span;
  readonly onChoose: (id: string) => void;
}): VNode {
  const { shown, more } = useFirst(path, 20);
  const longestMs = path.reduce((most, step) => Math.max(most, lengthOf(step, span)), 1);
  return (
    <Card title="Critical path" note="each of these steps waited for the one before it">
      <Arrows between="steps">
        <Table columns={['Step', 'Node', 'Began at', 'Duration']}>
          {shown.map((step, index) => (
            <tr key={step.id} data-row class="opens" onClick={() => onChoose(step.id)}>
              <th scope="row" class="wraps">
                <button type="button" class="link" tabIndex={index === 0 ? 0 : -1}>
                  {sentence(step.title)}
                </button>
              </th>
              <td class="muted">{step.node}</td>
              <td class="muted">{formatDuration(step.firstMs - span.startMs)}</td>
              <td>
                <Meter share={lengthOf(step, span) / longestMs} />
                {formatDuration(lengthOf(step, span))}
              </td>
            </tr>
          ))}
        </Table>
      </Arrows>
      {more}
    </Card>
  );
}

function Skipped({ steps }: { readonly steps: readonly StepRecord[] }): VNode | null {
  const { shown, more } = useFirst(
    groupsOf(steps, ({ title, why }) => [title, why]),
    8,
  );
  return steps.length === 0 ? null : (
    <Card title="Skipped" note={count(steps.length, 'step')}>
      <Table columns={['Step', 'Nodes', 'Because']}>
        {shown.map((group) => (
          <tr key={group[0].id}>
            <th scope="row" class="wraps">
              {sentence(group[0].title)}
            </th>
            <td class="muted wraps">{nameRanges(group.flatMap(({ node }) => node ?? []))}</td>
            <td class="muted wraps">{group[0].why}</td>
          </tr>
        ))}
      </Table>
      {more}
    </Card>
  );
}

const TONES: Readonly<Record<ReturnType<typeof stateOf>, Tone>> = {
  waiting: 'busy',
  running: 'busy',
  succeeded: 'good',
  failed: 'bad',
  skipped: 'quiet',
  unfinished: 'warn',
};

/** The error of a step, with the last lines of its programs. */
function FailedStep({ step: { title, node, failure } }: { readonly step: StepRecord }): VNode | null {
  return failure === undefined ? null : (
    <section class="note bad" aria-label="Failed step">
      <header>
        <Mark tone="bad">{`${sentence(title)} failed${node === undefined ? '' : ` on ${node}`}`}</Mark>
        <code class="tag">{failure.code}</code>
      </header>
      <p>{failure.message}</p>
      <Output lines={failure.details} />
      <dl class="facts">
        <Fact label="Next">
          <strong>{failure.hint}</strong>
        </Fact>
      </dl>
    </section>
  );
}

/** Everything that the journal has about a step. */
function RunStepDrawer({
  step,
  span,
  onClose,
}: {
  readonly step: StepRecord;
  readonly span: Span;
  readonly onClose: () => void;
}): VNode {
  const state = stateOf(step, span);
  return (
    <Drawer title={sentence(step.title)} subtitle={step.id} onClose={onClose}>
      <dl class="facts">
        <Fact label="State">
          <Mark tone={TONES[state]}>{`${sentence(state)}, ${formatDuration(lengthOf(step, span))}`}</Mark>
        </Fact>
        {step.node !== undefined && <Fact label="Node">{step.node}</Fact>}
        <Fact label="Began">
          at {formatDuration(step.firstMs - span.startMs)}
          {step.after !== undefined && ', after '}
          <code>{step.after}</code>
        </Fact>
        {step.why !== undefined && state !== 'failed' && <Fact label="Waited">{step.why}</Fact>}
      </dl>
      <FailedStep step={step} />
      <ol class="actions">
        {[...step.actions].map(([index, { what, startMs, endMs, output }]) => (
          <li key={index}>
            <p class="apart">
              <Mark tone={endMs === undefined ? TONES[state] : 'good'}>{what}</Mark>
              <span class="muted">{formatDuration((endMs ?? step.endMs ?? span.endMs) - startMs)}</span>
            </p>
            <Output lines={output} />
          </li>
        ))}
      </ol>
    </Drawer>
  );
}

const EVERY_MS = 500;

/**
 * Reads the journal of a run, and follows it while the run is active.
 * The record is undefined until the first part has arrived.
 */
function useRunRecord({ id, state }: RunSummary): {
  readonly record?: RunRecord;
  readonly checks?: ReportJson | undefined;
  readonly failure?: Failure;
} {
  const [reader] = useState(() => ({ record: new RunRecord(), next: 0 }));
  const [seen, setSeen] = useState<ReturnType<typeof useRunRecord>>({});
  useEffect(() => {
    let isWanted = true;
    const stop = repeat(async () => {
      for (;;) {
        const answer = await askQuickly<RunPart>(`runs/${id}/${reader.next}`);
        // The page reports a lost server by itself.
        if (!isWanted || isLost(answer)) return;
        if (!('value' in answer)) return setSeen((before) => ({ ...before, failure: answer }));
        const { events, next, checks } = answer.value;
        const isAtEnd = next === reader.next;
        reader.next = next;
        for (const event of events) reader.record.add(event);
        setSeen((before) => (isAtEnd && !checks && !before.failure ? before : { record: reader.record, checks }));
        if (isAtEnd) break;
      }
      if (state !== 'running') stop();
    }, EVERY_MS);
    return () => {
      isWanted = false;
      stop();
    };
  }, [id, state, reader]);
  return seen;
}
