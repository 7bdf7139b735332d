import type { ComponentChildren, VNode } from 'preact';

interface Props {
  /** What the buttons stand for. */
  readonly between: string;
  readonly children: ComponentChildren;
}

/** Lets the arrow keys move between the buttons in it, and says so. */
export function Arrows({ between, children }: Props): VNode {
  return (
    <div onKeyDown={followArrows}>
      {children}
      <p class="keys muted">Arrow keys move between {between}. Enter opens one.</p>
    </div>
  );
}

const buttonsOf = (row: Element | null): readonly HTMLElement[] => [...(row?.querySelectorAll('button') ?? [])];

/**
 * Moves between the buttons of elements with `data-row`.
 * Tab stops only at the first of them, because there may be thousands.
 */
function followArrows(event: KeyboardEvent): void {
  const from = event.target;
  const row = from instanceof HTMLButtonElement ? from.closest('[data-row]') : null;
  if (row === null || !(from instanceof HTMLElement)) return;
  const own = buttonsOf(row);
  const distanceOf = (other: HTMLElement): number =>
    Math.abs(other.getBoundingClientRect().left - from.getBoundingClientRect().left);
  const nearestIn = (other: Element | null): HTMLElement | undefined =>
    buttonsOf(other).toSorted((a, b) => distanceOf(a) - distanceOf(b))[0];
  const move = new Map([
    ['ArrowLeft', () => own[own.indexOf(from) - 1]],
    ['ArrowRight', () => own[own.indexOf(from) + 1]],
    ['ArrowUp', () => nearestIn(row.previousElementSibling)],
    ['ArrowDown', () => nearestIn(row.nextElementSibling)],
  ]).get(event.key);
  if (move === undefined || event.altKey) return;
  event.preventDefault();
  move()?.focus();
}
