import type { Drift } from '../../facts/drift.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const WHAT = 'manual changes';

const judgeDrift = ({ drift }: VerifyInput, judge: (found: Drift) => readonly Verdict[]): readonly Verdict[] =>
  drift === undefined ? [] : judgeSeen(drift, { what: WHAT }, judge);

const DOUBTFUL = {
  severity: 'warning',
  title: 'something that kubewright has applied may have been changed',
  fix: 'run kubewright plan --details, which shows the difference if there is one',
} as const;

export const manualChange: VerifyRule = defineRule({
  code: 'drift',
  severity: 'error',
  grades:
    'a warning if a rollout has not ended, or if only a secret or a download could confirm the change of an add-on',
  title: 'something that kubewright has applied was changed',
  why: 'the cluster no longer matches its file, and the next apply undoes the change',
  fix: 'to undo it, run kubewright apply. To keep it, write it into the cluster file. kubewright plan --details shows the difference',
  command: 'kubewright apply',
  judge: (input: VerifyInput) =>
    judgeDrift(input, ({ edits, unseen = [] }) => [
      ...[...Map.groupBy(edits, ({ node }) => node)].flatMap(([node, own]) => {
        const place = node === undefined ? {} : { node };
        const sure = own.flatMap(({ line, doubt }) => (doubt === undefined ? line : []));
        const doubtful = own.flatMap(({ line, doubt }) => (doubt === undefined ? [] : `${line} (${doubt})`));
        return [...complainOf(sure, place), ...complainOf(doubtful, { ...place, ...DOUBTFUL })];
      }),
      ...unseen.map((each) => ({ ...each, what: WHAT })),
    ]),
});

export const changePending: VerifyRule = defineRule({
  code: 'change-pending',
  severity: 'notice',
  title: 'the cluster file has changes that are not applied',
  why: 'the next apply makes them, together with any other change',
  fix: 'read kubewright plan, and run kubewright apply',
  judge: (input: VerifyInput) =>
    judgeDrift(input, ({ pending }) =>
      complainOf(
        [...Map.groupBy(pending, ({ what }) => what)].map(([what, same]) => {
          const nodes = [...new Set(same.flatMap((each) => each.nodes ?? []))];
          return nodes.length === 0 ? what : `${what} on ${nameRanges(nodes)}`;
        }),
      ),
    ),
});
