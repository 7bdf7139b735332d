import { expect, it } from 'vitest';
import { EXEMPT, openKinds, readRecord, recordAfter } from './kinds-record.ts';
import type { Verdict } from './verdicts.ts';

const verdict = (kind: Verdict['kind'], result: Verdict['result']): Verdict => ({ kind, result, mismatches: [] });

it('exempts no kind that has run on a lab', () => {
  expect(Object.keys(readRecord()).filter((kind) => kind in EXEMPT)).toEqual([]);
});

it('keeps a kind until it has a mismatch', () => {
  const verdicts = [verdict('file', 'confirmed'), verdict('file', 'mismatch'), verdict('unit', 'unseen')];
  expect(recordAfter({ file: 'confirmed', unit: 'confirmed' }, verdicts)).toEqual({ unit: 'confirmed' });
});

it('accepts a run without a look only for a kind that predicts nothing', () => {
  const record = recordAfter({}, [verdict('file', 'ran'), verdict('unit', 'unseen'), verdict('read-files', 'ran')]);
  expect(record).toEqual({ 'read-files': 'ran' });
  expect(openKinds(record)).toEqual(expect.arrayContaining(['file', 'unit']));
});
