/** Calls `work`, and again after each end and a pause, until the returned function is called. A hidden tab asks nothing. */
export function repeat(work: () => Promise<unknown>, pauseMs: number): () => void {
  let timer: number | undefined;
  let isStopped = false;
  const next = async (): Promise<void> => {
    if (!document.hidden) await work();
    if (!isStopped) timer = window.setTimeout(() => void next(), pauseMs);
  };
  void next();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
