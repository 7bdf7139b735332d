export interface QueuedWork<T> {
  /** Jobs of the same group never run at the same time. */
  readonly group: string;
  /** The job with the lowest number runs first. */
  readonly priority: number;
  readonly run: () => Promise<T>;
}

export type Enqueue = <T>(work: QueuedWork<T>) => Promise<T>;

interface Waiting {
  readonly group: string;
  readonly priority: number;
  readonly start: () => Promise<void>;
}

/**
 * Runs jobs, at most `limit` at the same time. It always takes the job with the lowest priority number whose group is
 * free, no matter when the job was added.
 */
export function buildQueue(limit: number): Enqueue {
  const waiting: Waiting[] = [];
  const groups = new Set<string>();

  const startNext = (): void => {
    if (groups.size >= limit) return;
    const free = waiting.filter(({ group }) => !groups.has(group)).sort((a, b) => a.priority - b.priority)[0];
    if (!free) return;
    waiting.splice(waiting.indexOf(free), 1);
    groups.add(free.group);
    void free.start().then(() => {
      groups.delete(free.group);
      startNext();
    });
    startNext();
  };

  return ({ group, priority, run }) =>
    new Promise((resolve, reject) => {
      waiting.push({ group, priority, start: () => Promise.resolve().then(run).then(resolve, reject) });
      // Waits until all jobs of this turn are added, and then chooses the first.
      queueMicrotask(startNext);
    });
}
