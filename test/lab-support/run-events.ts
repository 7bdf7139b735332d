import type { EventJson } from '../../src/contract/event.ts';

/** The events in the output of a run with `-o json`. Leaves out the error that may follow them. */
export function eventsOf(stdout: string): readonly EventJson[] {
  return stdout.split('\n').flatMap((line) => (line.includes('"kind":"Event"') ? [JSON.parse(line) as EventJson] : []));
}
