import type { EventJson } from '../../src/contract/event.ts';
import type { Ended } from './kubewright.ts';

const SHOWN = 3000;

/** The events in the output of a run with `-o json`. Leaves out the error that may follow them. */
export function eventsOf(stdout: string): readonly EventJson[] {
  return stdout.split('\n').flatMap((line) => (line.includes('"kind":"Event"') ? [JSON.parse(line) as EventJson] : []));
}

/** Why a command failed. The causes come first, because the summary of `make test` keeps only a few lines. */
export function complaintOf(command: string, { exitCode, stdout, stderr }: Ended): string {
  const causes = eventsOf(stdout.replace(/[^\n]*$/, '')).flatMap((event) =>
    event.type === 'step.failed' ? [`${event.step}: ${event.code}: ${event.message}`, ...event.details] : [],
  );
  const ends = [stderr, stdout].map((text) => text.slice(-SHOWN).trim());
  return [`${command} ended with ${exitCode}`, ...causes, ...ends].filter((text) => text !== '').join('\n');
}
