import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ActionKind } from '../../../src/actions/action.ts';
import { actionKinds } from '../../../src/actions/kinds.ts';
import { registry } from '../../../src/actions/registry.ts';
import { verdictsOf, type Evidence, type Verdict } from './verdicts.ts';

const RECORD = join(import.meta.dirname, '../../../bench/results/kinds.json');

/** Kinds that no test on a lab can run, with the reason. Other kinds need no line in any list. */
export const EXEMPT: Partial<Record<ActionKind, string>> = {
  selinux: 'no lab machine has a kernel that runs SELinux',
};

/** This prediction is an estimate, so that the defragmentation after it is planned. */
const ESTIMATES: ReadonlySet<ActionKind> = new Set(['etcd-compacted']);

/** `confirmed`: a machine showed what the kind predicts. `ran`: the kind predicts nothing, and its script succeeded. */
export type KindsRecord = Partial<Record<ActionKind, 'confirmed' | 'ran'>>;

export const readRecord = (): KindsRecord => JSON.parse(readFileSync(RECORD, 'utf8')) as KindsRecord;

const predicts = (kind: ActionKind): boolean => 'predict' in registry[kind] && !ESTIMATES.has(kind);

/** The record after these verdicts. One mismatch removes a kind. */
export function recordAfter(record: KindsRecord, verdicts: readonly Verdict[]): KindsRecord {
  const after: KindsRecord = {};
  for (const kind of actionKinds.toSorted()) {
    const results = new Set([
      record[kind],
      ...verdicts.filter((verdict) => verdict.kind === kind).map(({ result }) => result),
    ]);
    if (results.has('mismatch')) continue;
    if (results.has('confirmed')) after[kind] = 'confirmed';
    else if (results.has('ran') && !predicts(kind)) after[kind] = 'ran';
  }
  return after;
}

/** Kinds that still wait for a test on a lab. */
export function openKinds(record: KindsRecord): readonly ActionKind[] {
  return actionKinds.filter((kind) => !(kind in record) && !(kind in EXEMPT)).toSorted();
}

/** Prints all mismatches and a summary, and updates the record. Returns whether there was no mismatch. */
export function concludeFrom(evidence: readonly Evidence[]): boolean {
  const verdicts = evidence.flatMap(verdictsOf);
  const count = (wanted: Verdict['result']): number => verdicts.filter(({ result }) => result === wanted).length;
  for (const line of verdicts.flatMap(({ mismatches }) => mismatches)) console.error(line);
  console.log(
    `Actions of ${evidence.length} steps: ${count('confirmed')} as predicted, ${count('mismatch')} not as predicted, ` +
      `${count('unseen')} not seen, ${count('ran')} without a prediction`,
  );
  const record = recordAfter(readRecord(), verdicts);
  writeFileSync(RECORD, `${JSON.stringify(record, undefined, 2)}\n`);
  return count('mismatch') === 0;
}
