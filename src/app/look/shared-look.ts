/**
 * Lets callers share a look, without ever giving one an answer that was asked for before its call. Callers that come
 * during a look get the next one. So fifty nodes that wait for the same fact cost a control plane as much as one.
 */
export function sharedLook<T>(look: (signal: AbortSignal) => Promise<T>): (signal: AbortSignal) => Promise<T> {
  /** Only callers with the same signal share, so that none ends the look of another. */
  const queues = new WeakMap<AbortSignal, { last: Promise<unknown>; next: Promise<T> | undefined }>();
  return (signal) => {
    const queue = queues.get(signal) ?? { last: Promise.resolve(), next: undefined };
    queues.set(signal, queue);
    const start = (): Promise<T> => {
      queue.next = undefined;
      return look(signal);
    };
    queue.next ??= queue.last.then(start, start);
    queue.last = queue.next;
    return queue.next;
  };
}
