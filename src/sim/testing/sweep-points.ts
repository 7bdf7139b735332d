/** Whether a sweep tests every point or only a few. */
export const isWhole = process.env['KUBEWRIGHT_SWEEP'] === 'all';

/** Every point, or `sample` of the most important ones, spread evenly. `turn` changes the selection. */
export function pointsOf(
  all: readonly number[],
  matter: readonly number[],
  { sample, turn }: { readonly sample: number; readonly turn: number },
): readonly number[] {
  if (isWhole) return all;
  const every = matter.length / sample;
  return Array.from({ length: sample }, (_, index) => matter[Math.floor((index + turn / (turn + 1)) * every)] ?? 1);
}
