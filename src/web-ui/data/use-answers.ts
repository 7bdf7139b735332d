import { useEffect, useState } from 'preact/hooks';
import { Answers, PULSE_EVERY_MS, type LookName } from './answers.ts';
import { repeat } from './repeat.ts';

/** Keeps the answers to the `shown` questions current. The component is drawn again as they arrive and age. */
export function useAnswers(shown: readonly LookName[]): Answers {
  const [, setDrawings] = useState(0);
  const redraw = (): void => setDrawings((drawings) => drawings + 1);
  const [answers] = useState(() => new Answers(redraw));
  useEffect(() => answers.show(shown), [answers, shown]);
  useEffect(() => {
    // The answers have aged while the tab was hidden.
    document.addEventListener('visibilitychange', redraw);
    const stop = repeat(() => answers.beat(), PULSE_EVERY_MS);
    return () => {
      document.removeEventListener('visibilitychange', redraw);
      stop();
    };
  }, [answers]);
  return answers;
}
