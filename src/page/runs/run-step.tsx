import type { VNode } from 'preact';
import { formatDuration } from '../../render/duration.ts';
import { Drawer } from '../parts/drawer.tsx';
import { Fact, Mark, Output, sentence, type Tone } from '../parts/surfaces.tsx';
import type { StepRecord } from './run-record.ts';
import { lengthOf, stateOf, type Span } from './timeline.tsx';

const TONES: Readonly<Record<ReturnType<typeof stateOf>, Tone>> = {
  waiting: 'busy',
  running: 'busy',
  succeeded: 'good',
  failed: 'bad',
  skipped: 'quiet',
  unfinished: 'warn',
};

/** The error of a step, with the last lines of its programs. */
export function FailedStep({ step: { title, node, failure } }: { readonly step: StepRecord }): VNode | null {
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
export function RunStepDrawer({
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
