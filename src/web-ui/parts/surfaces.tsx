import { createContext, type ComponentChildren, type VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { Aged } from '../data/answers.ts';
import { Icon } from './icon.tsx';

export type Tone = 'good' | 'warn' | 'bad' | 'quiet' | 'info' | 'busy';

interface Parent {
  readonly children?: ComponentChildren;
}

/** A state, as a shape and words. */
export function Mark({ tone, children }: Parent & { readonly tone: Tone }): VNode {
  return (
    <span class={`mark ${tone}`}>
      <Icon name={tone} />
      <span>{children}</span>
    </span>
  );
}

export const IsStale = createContext(false);

/** Surrounds everything that shows an answer. A stale one loses its colours, and stops moving. */
export function Shown({ answer, children }: Parent & { readonly answer: Aged<unknown> }): VNode {
  const isStale = answer.whyStale !== undefined;
  return (
    <div class={isStale ? 'shown stale' : 'shown'}>
      <IsStale.Provider value={isStale}>{children}</IsStale.Provider>
    </div>
  );
}

/** The first lines of a view. With a `tone`, the title is a verdict, which a stale answer cannot give. */
export function Heading({
  title,
  tone,
  actions,
  children,
}: Parent & { readonly title: string; readonly tone?: Tone; readonly actions?: ComponentChildren }): VNode {
  const verdict = useContext(IsStale) ? (
    <Mark tone="quiet">Last seen: {title}</Mark>
  ) : (
    tone && <Mark tone={tone}>{title}</Mark>
  );
  return (
    <div class="heading">
      <div>
        <h1>{tone === undefined ? title : verdict}</h1>
        {children && <p>{children}</p>}
      </div>
      {actions}
    </div>
  );
}

export function Card({
  title,
  note,
  tools,
  children,
}: Parent & { readonly title: string; readonly note?: ComponentChildren; readonly tools?: ComponentChildren }): VNode {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {note && <span class="muted">{note}</span>}
        {tools && <div class="tools">{tools}</div>}
      </header>
      {children}
    </section>
  );
}

/** One figure. It belongs in a `dl` with the class `figures`. */
export function Figure({
  label,
  value,
  unit,
  children,
}: Parent & { readonly label: string; readonly value: string | number; readonly unit?: string | undefined }): VNode {
  return (
    <div>
      <dt>{label}</dt>
      <dd>
        <p class="value">
          {value.toLocaleString('en')} {unit && <small>{unit}</small>}
        </p>
        <p class="muted">{children}</p>
      </dd>
    </div>
  );
}

/** A name and its value. It belongs in a `dl` with the class `facts`. */
export function Fact({ label, children }: Parent & { readonly label: string }): VNode {
  return (
    <div>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** In a narrow window, each row wraps, and its cells show the names of their columns. */
export function Table({ columns, children }: Parent & { readonly columns: readonly string[] }): VNode {
  const names = Object.fromEntries(columns.map((column, index) => [`--column-${index + 1}`, JSON.stringify(column)]));
  return (
    <div class="scrolls">
      <table style={names}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column}>{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

/** `share` is between 0 and 1. The words next to it have the figure. */
export function Meter({ share }: { readonly share: number }): VNode {
  return (
    <span class="meter" aria-hidden="true">
      <i style={{ width: percent(Math.min(1, share)) }} />
    </span>
  );
}

export const percent = (share: number): string => `${(100 * share).toFixed(3)}%`;

/** Output of programs. */
export function Output({ lines }: { readonly lines: readonly string[] }): VNode | null {
  return lines.length === 0 ? null : (
    <pre class="output" tabIndex={0}>
      <span>{lines.join('\n')}</span>
    </pre>
  );
}

/**
 * Messages of kubewright begin in lower case. Only a plain first word gets a capital, because names of nodes and
 * programs must stay as they are.
 */
export const sentence = (text: string): string =>
  text.replace(/^(?!etcd|kube|containerd|metrics)[a-z](?=[a-z]*( |$))/, (first) => first.toUpperCase());
