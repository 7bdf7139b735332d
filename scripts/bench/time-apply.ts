import { eventSchema } from '../../src/contract/event.ts';
import { criticalPathLines } from './critical-path.ts';
import { SOURCE } from './lab-work.ts';
import { runTimed, type Timed } from './run-timed.ts';

const isEvent = (line: string): boolean => line.includes('"kind":"Event"');

/** Runs apply without verify. Prints its critical path and its errors, also if it fails. */
export function timeApply(clusterFile: string): Timed {
  const lines: string[] = [];
  const words = ['apply', '-f', clusterFile, ...SOURCE, '--yes', '--no-verify', '-o', 'json'];
  const ran = runTimed('bin/kubewright', words, (line) => lines.push(line));
  return { ...ran, seconds: ran.seconds.finally(() => reportRun('apply', lines)) };
}

/** Prints the critical path and the errors of a command, from its lines of JSON. */
export function reportRun(command: string, lines: readonly string[]): void {
  const events = lines.filter(isEvent).map((line) => eventSchema.parse(JSON.parse(line)));
  const ends = events.filter(({ type }) => type === 'step.failed' || type === 'run.finished');
  console.log([`critical path of ${command}:`, ...criticalPathLines(events)].join('\n'));
  console.log([...ends.map((event) => JSON.stringify(event)), ...lines.filter((line) => !isEvent(line))].join('\n'));
}
