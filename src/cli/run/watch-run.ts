import type { RunWatcher, VerifyProgress } from '../../app/flow/run-and-verify.ts';
import type { EventFields } from '../../contract/event.ts';
import { showProgress } from '../../render/progress.ts';
import type { CliContext, Interruption } from '../context.ts';
import { say } from '../terminal.ts';

/** Shows the progress of a run. `again`: the command that continues if the run stops early. */
export function watchRun(
  { terminal, interruption }: CliContext,
  { hasSteps, again }: { readonly hasSteps: boolean; readonly again: string },
): RunWatcher {
  const isJson = terminal.format === 'json';
  const progress = showProgress({ stream: terminal.stdout, format: terminal.format, env: terminal.env });
  const running = new Map<string, string>();
  const tell = (line: string): void => (isJson ? say(terminal, line) : progress.say(line));
  const stopTelling = tellOfStops(interruption, { tell, running, again });
  return {
    onEvent: (event) => {
      note(running, event);
      // A run without steps ends with its own message.
      if (isJson || hasSteps) progress.accept(event);
    },
    onLine: tell,
    ...(!isJson && { onVerify: asOneMoreStep((event) => progress.accept(event)) }),
    [Symbol.dispose]: () => {
      stopTelling();
      progress.end();
    },
  };
}

const VERIFY = { seq: 1, step: 'verify', title: 'verify the cluster' };
/** The longest waits are for pods that cannot start and for metrics that do not arrive. */
const VERIFY_TIMES = { usualMs: 15_000, mostMs: 240_000 };

/** Shows the checks after a run like one more step of it. */
function asOneMoreStep(accept: (event: EventFields) => void): (progress: VerifyProgress) => void {
  let sinceMs = 0;
  return (progress) => {
    const step = { ...VERIFY, time: new Date().toISOString() };
    if (progress.type === 'started') {
      sinceMs = Date.now();
      accept({ type: 'step.started', ...step });
    } else if (progress.type === 'checking')
      accept({ type: 'action.started', ...step, action: 0, what: progress.what, ...VERIFY_TIMES });
    else accept({ type: 'step.finished', ...step, durationMs: Date.now() - sinceMs });
  };
}

/** Records the running steps. After a request to stop, kubewright waits for them. */
function note(running: Map<string, string>, event: EventFields): void {
  if (event.type === 'step.started') running.set(event.step, `${event.node ?? ''} ${event.title}`.trim());
  if (event.type === 'step.finished' || event.type === 'step.failed') running.delete(event.step);
}

/** Reports the effect of each request to stop. */
function tellOfStops(
  { signal, hardSignal }: Interruption,
  {
    tell,
    running,
    again,
  }: { readonly tell: (line: string) => void; readonly running: ReadonlyMap<string, string>; readonly again: string },
): () => void {
  const first = (): void => {
    if (hardSignal.aborted) return;
    tell(
      running.size === 0
        ? 'stopping: no step is running'
        : `stopping: waiting for ${[...running.values()].join(', ')}. ` +
            'To end kubewright now, press Ctrl-C again: running steps finish on their nodes',
    );
  };
  const second = (): void => tell(`ended: running steps finish on their nodes. To continue, run ${again}`);
  signal.addEventListener('abort', first);
  hardSignal.addEventListener('abort', second);
  return () => {
    signal.removeEventListener('abort', first);
    hardSignal.removeEventListener('abort', second);
  };
}
