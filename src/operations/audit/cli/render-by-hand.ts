import type { Paint } from '../../../render/paint.ts';

/** The manual steps that a plan of repairs leaves to the user. Empty if there are none, else ends with a newline. */
export function renderByHand(
  byHand: readonly { readonly code: string; readonly steps: readonly string[] }[],
  paint: Paint,
): string {
  if (byHand.length === 0) return '';
  return (
    `${paint.bold('manual steps')}\n` + byHand.map(({ code, steps }) => `  ${code}: ${steps.join('; ')}\n`).join('')
  );
}
