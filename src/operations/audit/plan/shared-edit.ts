import { configMapEntry, configMapEntryKey } from '../../../actions/kinds/config-map-entry.ts';
import { foreign, type Foreign } from '../../../model/foreign.ts';
import type { ClusterScoped } from '../../../model/scope.ts';
import { holdsCredential } from '../../../facts/machine/credentials.ts';
import { passForeign } from '../rules/pass-foreign.ts';
import type { SharedPlace } from '../../../rules/repair.ts';
import type { DraftNeed, SomeStep } from '../../../planners/board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../../../planners/board/step-types.ts';
import type { ByHand, RepairPlanning } from './repair-planning.ts';
import { restartDigest, restartOfWorkload } from '../../../planners/settings/restart-workload.ts';
import { rolloutObstacle } from './rollout-obstacle.ts';

type Entry = Pick<SharedPlace, 'configMap' | 'key'>;

/** A change of one entry of a ConfigMap. */
export interface EntryEdit extends Entry {
  /** Returns undefined if the text cannot be changed. */
  readonly edit: (text: Foreign) => string | undefined;
  /** Instructions for a person in that case. */
  readonly byHand: readonly ByHand[];
}

export interface SharedStep {
  readonly id: string;
  readonly title: string;
  readonly needs?: readonly DraftNeed[];
  readonly edits: readonly EntryEdit[];
  /** The workload whose pods have read the entry. They restart in the same step. */
  readonly restarts?: string;
}

/** An entry with its new text, if that may be written. */
interface Change extends Entry {
  readonly was: Foreign;
  readonly text: ClusterScoped<string>;
}

/**
 * Drafts a change of shared state through any control plane. Entries are read as the earlier steps leave them.
 * A step changes each entry only once.
 */
export function planSharedEdit(
  planning: RepairPlanning,
  { id, title, needs = [], edits, restarts }: SharedStep,
): SomeStep {
  const { board } = planning;
  const entries = new Map(edits.map(({ configMap, key }) => [`${configMap} ${key}`, { configMap, key }] as const));
  const changes = [...entries.values()].flatMap((entry) =>
    changeOf(
      planning,
      entry,
      edits.filter(({ configMap, key }) => configMap === entry.configMap && key === entry.key),
    ),
  );
  if (changes.length === 0) return undefined;
  const obstacle = restarts === undefined ? undefined : rolloutObstacle(planning, restarts);
  if (obstacle !== undefined) return board.refuse(id, undefined, obstacle);
  const digest = restartDigest(changes.map(({ text }) => text));
  const due = restarts === undefined ? {} : { restartDue: { workload: restarts, digest } };
  const actions = changes.map((change) => goal({ ...configMapEntry(change, (each) => board.texts.add(each)), ...due }));
  return board.add({
    id,
    title,
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [...actions, ...(restarts === undefined ? [] : restartOfWorkload(restarts, digest))],
  });
}

/**
 * Applies all edits of one entry. If the flag table does not allow the result in shared state, a person gets
 * instructions with the reason.
 */
function changeOf(
  { board, view, byHand }: RepairPlanning,
  entry: Entry,
  edits: readonly EntryEdit[],
): readonly Change[] {
  const was = board.read(undefined, configMapEntryKey(entry.configMap, entry.key));
  const { text, made } = edited(was, edits);
  byHand.push(...edits.filter((edit) => !made.includes(edit)).flatMap((edit) => edit.byHand));
  if (was === undefined || text === undefined || text === was) return [];
  const passage = passForeign(view, entry, text);
  // The old text is part of the plan too. It would show a credential even if an edit removes that.
  const why =
    passage.state === 'refused'
      ? passage.why
      : holdsCredential(was)
        ? [`${entry.key} of ConfigMap ${entry.configMap} contains a password, a token or a key`]
        : [];
  if (passage.state === 'passed' && why.length === 0) return [{ ...entry, was, text: passage.text }];
  byHand.push(
    ...made
      .flatMap((edit) => edit.byHand)
      .map(({ code, steps }) => ({ code, steps: [`kubewright cannot do this: ${why.join('; ')}`, ...steps] })),
  );
  return [];
}

function edited(
  was: Foreign | undefined,
  edits: readonly EntryEdit[],
): { readonly text: Foreign | undefined; readonly made: readonly EntryEdit[] } {
  let text = was;
  const made: EntryEdit[] = [];
  for (const each of edits) {
    const next = text === undefined ? undefined : each.edit(text);
    if (next === undefined) continue;
    text = foreign(next);
    made.push(each);
  }
  return { text, made };
}
