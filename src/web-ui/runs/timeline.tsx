import type { VNode } from 'preact';
import { formatDuration } from '../../render/duration.ts';
import { groupsOf } from '../../render/findings.ts';
import { Arrows } from '../parts/arrows.tsx';
import { byName } from '../parts/by-name.ts';
import { useFilter, useFirst } from '../parts/long-lists.tsx';
import { Card, percent, sentence } from '../parts/surfaces.tsx';
import type { StepRecord } from './run-record.ts';

const FIRST_LANES = 24;
const MOST_TICKS = 8;
const TICK_SECONDS = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600];
const NO_NODE = 'any node';

/** The time of a run so far. */
export interface Span {
  readonly startMs: number;
  readonly endMs: number;
  readonly isLive: boolean;
}

/** With the wait at its gates. */
export const lengthOf = ({ firstMs, endMs }: StepRecord, span: Span): number =>
  Math.max(0, (endMs ?? span.endMs) - firstMs);

/** A step without an end is running only as long as its run is. */
export const stateOf = ({ state, endMs }: StepRecord, { isLive }: Span): StepRecord['state'] | 'unfinished' =>
  endMs === undefined && !isLive ? 'unfinished' : state;

interface Props {
  readonly steps: readonly StepRecord[];
  readonly path: readonly StepRecord[];
  readonly span: Span;
  /** The axis reaches this time, so that it does not change with every second of a run. */
  readonly expectedEndMs: number | undefined;
  readonly onChoose: (id: string) => void;
}

export function Timeline({ steps, path, span, expectedEndMs = 0, onChoose }: Props): VNode {
  const { field, matches } = useFilter('Filter nodes');
  const critical = new Set(path);
  const lanes = lanesOf(steps, critical).filter(({ node }) => matches([node]));
  const { shown, more } = useFirst(lanes, FIRST_LANES);
  const { axisMs, ticks } = axisOf(Math.max(span.endMs, expectedEndMs) - span.startMs, span.isLive);
  return (
    <Card title="Timeline" tools={field}>
      <Arrows between="steps">
        <div class="timeline">
          <div class="axis" aria-hidden="true">
            {ticks.map((ms) => (
              <span key={ms} style={{ left: percent(ms / axisMs) }}>
                {ms === 0 ? '0' : formatDuration(ms).replace(/\.0(?=s)| 00[sm]/, '')}
              </span>
            ))}
            {span.isLive && <i style={{ left: percent((span.endMs - span.startMs) / axisMs) }} />}
          </div>
          {shown.map(({ node, own }, row) => (
            <div key={node} class="track" role="group" aria-label={node} data-row>
              <span title={node}>{node}</span>
              <div>
                {own.map((step, index) => (
                  <Bar
                    key={step.id}
                    step={step}
                    span={span}
                    axisMs={axisMs}
                    isCritical={critical.has(step)}
                    isFirst={row + index === 0}
                    onChoose={onChoose}
                  />
                ))}
              </div>
            </div>
          ))}
        </div>
        {lanes.length === 0 && <p class="empty">{steps.length === 0 ? 'No step has begun' : 'No node matches'}</p>}
        <p class="legend muted" aria-hidden="true">
          {Object.entries({
            critical: 'Critical path',
            succeeded: 'Other steps',
            waiting: 'Waiting for a condition',
            failed: 'Failed',
            unfinished: 'Unfinished',
          }).map(([kind, words]) => (
            <span key={kind}>
              <i class={`bar ${kind}`} />
              {words}
            </span>
          ))}
        </p>
      </Arrows>
      {more}
    </Card>
  );
}

/** By name. If not all fit, failures come first, then running steps, then the critical path. */
function lanesOf(
  steps: readonly StepRecord[],
  critical: ReadonlySet<StepRecord>,
): readonly { readonly node: string; readonly own: readonly StepRecord[] }[] {
  const begun = steps.filter(({ state }) => state !== 'skipped');
  const groups = groupsOf(begun, ({ node }) => [node]);
  const urgencyOf = (step: StepRecord): number =>
    step.state === 'failed' ? 3 : step.endMs === undefined ? 2 : Number(critical.has(step));
  return groups
    .map((own) => ({
      node: own[0].node ?? NO_NODE,
      own: own.toSorted((a, b) => a.firstMs - b.firstMs),
      urgency: groups.length > FIRST_LANES ? own.reduce((most, step) => Math.max(most, urgencyOf(step)), 0) : 0,
    }))
    .sort((a, b) => b.urgency - a.urgency || byName(a.node, b.node));
}

function axisOf(lengthMs: number, isLive: boolean): { readonly axisMs: number; readonly ticks: readonly number[] } {
  const tickMs =
    1000 *
    (TICK_SECONDS.find((seconds) => lengthMs / seconds / 1000 <= MOST_TICKS) ??
      3600 * Math.ceil(lengthMs / MOST_TICKS / 3_600_000));
  const axisMs = Math.max(1, isLive ? (Math.floor(lengthMs / tickMs) + 1) * tickMs : lengthMs);
  // A label close to the end would reach over it.
  return { axisMs, ticks: Array.from({ length: Math.ceil((0.95 * axisMs) / tickMs) }, (_, index) => index * tickMs) };
}

interface BarProps extends Pick<Props, 'span' | 'onChoose'> {
  readonly step: StepRecord;
  readonly axisMs: number;
  readonly isCritical: boolean;
  readonly isFirst: boolean;
}

function Bar({ step, span, axisMs, isCritical, isFirst, onChoose }: BarProps): VNode {
  const lengthMs = lengthOf(step, span);
  const waitedMs = step.startMs === undefined ? 0 : step.startMs - step.firstMs;
  const state = stateOf(step, span);
  const words = `${step.title}, ${state}, ${formatDuration(lengthMs)}${isCritical ? ', on the critical path' : ''}`;
  return (
    <button
      type="button"
      class={`bar ${state}${isCritical ? ' critical' : ''}`}
      style={{ left: percent((step.firstMs - span.startMs) / axisMs), width: percent(lengthMs / axisMs) }}
      tabIndex={isFirst ? 0 : -1}
      title={words}
      aria-label={words}
      onClick={() => onChoose(step.id)}
    >
      {waitedMs > 0 && <i style={{ width: percent(waitedMs / lengthMs) }} />}
      <span>{sentence(step.title)}</span>
    </button>
  );
}
