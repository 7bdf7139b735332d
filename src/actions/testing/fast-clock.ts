import { writeFileSync } from 'node:fs';
import type { FakeRoot } from './run-compiled.ts';

/** Gives scripts a clock on which each pause takes a minute. The file `round` counts the pauses. */
export function useFastClock(root: FakeRoot): void {
  const round = root.at('round');
  writeFileSync(round, '0\n');
  root.standIn('sleep', `read -r n < ${round}; echo $((n + 1)) > ${round}`);
  root.standIn('date', `read -r n < ${round}; echo $((1000 + n * 60))`);
}
