import { useEffect, useState } from 'preact/hooks';
import type { Failure, RunPart, RunSummary } from '../../contract/page.ts';
import { ask } from '../data/ask.ts';
import { repeat } from '../data/clock.ts';
import { RunRecord } from './run-record.ts';

const EVERY_MS = 500;

/**
 * Reads the journal of a run, and follows it while the run is active.
 * The record is undefined until the first part has arrived.
 */
export function useRunRecord({ id, state }: RunSummary): { readonly record?: RunRecord; readonly failure?: Failure } {
  const [reader] = useState(() => ({ record: new RunRecord(), next: 0 }));
  const [seen, setSeen] = useState<ReturnType<typeof useRunRecord>>({});
  useEffect(() => {
    let isWanted = true;
    const stop = repeat(async () => {
      for (;;) {
        const answer = await ask<RunPart>(`runs/${id}/${reader.next}`);
        if (!isWanted) return;
        if (!('value' in answer)) return setSeen((before) => ({ ...before, failure: answer }));
        if (answer.value.next === reader.next) break;
        reader.next = answer.value.next;
        for (const event of answer.value.events) reader.record.add(event);
        setSeen({ record: reader.record });
      }
      if (state !== 'running') stop();
    }, EVERY_MS);
    return () => {
      isWanted = false;
      stop();
    };
  }, [id, state, reader]);
  return seen;
}
