export interface Spent {
  /** Elapsed time. */
  readonly wallMs: number;
  /** CPU time of this process: the elapsed time on a machine that has nothing else to do. */
  readonly cpuMs: number;
}

const MICROSECONDS = 1000;

/** Medians of several runs, in whole milliseconds. */
export async function medianOf(runs: number, work: () => Promise<unknown>): Promise<Spent> {
  const wall: number[] = [];
  const cpu: number[] = [];
  for (let run = 0; run < runs; run += 1) {
    const start = performance.now();
    const before = process.cpuUsage();
    await work();
    const { user, system } = process.cpuUsage(before);
    wall.push(performance.now() - start);
    cpu.push((user + system) / MICROSECONDS);
  }
  return { wallMs: Math.round(middle(wall)), cpuMs: Math.round(middle(cpu)) };
}

export function middle(figures: readonly number[]): number {
  const sorted = figures.toSorted((a, b) => a - b);
  const half = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(half)] ?? Number.NaN) + (sorted[Math.ceil(half)] ?? Number.NaN)) / 2;
}

/** The median of the rounds' own ratios, because the speed of a host changes between rounds. */
export function medianRatio<Key extends string>(
  rounds: readonly Readonly<Record<NoInfer<Key>, number>>[],
  of: Key,
  to: Key,
): number {
  return Math.round(100 * middle(rounds.map((round) => round[of] / round[to]))) / 100;
}
