import type { ProbeRequest } from '../facts/probe-request.ts';
import type { View } from '../facts/snapshot.ts';
import type { Fact, Reading } from '../plan/fact.ts';
import type { ReportedKind } from '../model/reported.ts';
import type { Content, Slot, TextRef } from '../plan/plan.ts';
import { quote } from '../shell/quote.ts';
import type { Effects } from './effects.ts';

/** Exit code of a script that finds its host different from what the plan saw. */
export const DRIFTED_EXIT = 75;

/** How far a host is with an action. `partial`: half done. `unknown`: the deciding facts are not known. */
export type Progress = 'absent' | 'partial' | 'done' | 'unknown';

/** `done` if the fact passes the test, or is true. A fact that is not known decides nothing. */
export function doneIf<V>(fact: Fact<V>, isDone: (value: V) => boolean = Boolean): Progress {
  if (fact.state !== 'known') return 'unknown';
  return isDone(fact.value) ? 'done' : 'absent';
}

export function doneUnless<V>(fact: Fact<V>, isOpen: (value: V) => boolean = Boolean): Progress {
  return doneIf(fact, (value) => !isOpen(value));
}

/** POSIX shell, run with `set -eu`. Its inputs are files at `$KW_IN/<inputName>`. */
export interface ActionScript {
  readonly shell: string;
  readonly inputs?: readonly (TextRef | Slot)[];
  /** Shell that runs if a later action of the step fails. It runs without `set -e`. */
  readonly undo?: string;
}

/** A file of the artifact cache that the host must hold as a blob before the script runs. */
export interface BlobRef {
  readonly artifact: string;
  readonly sha256: string;
  readonly sizeBytes: number;
}

/** Details that `plan` shows next to an action's title. */
export interface ActionDetails {
  readonly file?: {
    readonly path: string;
    readonly mode: string;
    readonly owner: string;
    readonly content: Content;
    readonly before?: string;
  };
  readonly command?: string;
  readonly restarts?: string;
  readonly knownAfter?: string;
}

/** A slot that an action fills. Other nodes accept only a value of this kind. */
export interface ProvidedSlot {
  readonly slot: Slot;
  readonly value: ReportedKind;
}

/** How long an action takes. People see it while they wait. */
export interface Duration {
  /** As measured on small machines. */
  readonly usualSeconds?: number;
  /** The action fails after this time. */
  readonly mostSeconds?: number;
  /** The action fails when its work has stood still, however long that has taken (`kw_progress`). */
  readonly followsProgress?: true;
}

/** The node that has the problem if an action fails, although a control plane runs it. */
export interface Subject {
  readonly node: string;
  /** What to do then, as an imperative. */
  readonly advice: string;
}

/** A kind whose result no fact shows, so its actions are only means. */
export interface MeansKind<A> {
  readonly words: (action: A) => string;
  readonly details: (action: A) => ActionDetails;
  /** Guards see only what is declared here. */
  readonly effects: Effects<A> | 'none';
  /** The probes that it needs, besides those of every look. */
  readonly probes?: (action: A) => readonly ProbeRequest[];
  readonly script: (action: A) => ActionScript;
  /** Only for kinds that wait for another node, and whose output names the cause of a failure. */
  readonly subject?: (action: A) => Subject;
  /** The hint after a failure. Only for kinds that usually fail for the user's files, and not for the node. */
  readonly advice?: (action: A) => string;
  /** Only for kinds that wait for something. */
  readonly lasts?: (action: A) => Duration;
  readonly blobs?: (action: A) => readonly BlobRef[];
  readonly provides?: (action: A) => readonly ProvidedSlot[];
  /** Facts after the action, as far as they are known before it. Absent if they stay the same. */
  readonly predict?: (action: A, view: View) => View;
}

/** One kind of action: data plus pure functions. A new kind needs a line in the registry. */
export interface Kind<A> extends MeansKind<A> {
  readonly progress: (action: A, reading: Reading<View>) => Progress;
  readonly predict: (action: A, view: View) => View;
}

/** Name of an input's file in `$KW_IN`. */
export function inputName(input: TextRef | Slot): string {
  return 'text' in input ? `text-${input.text}` : `slot-${input.slot.replaceAll('/', '_')}`;
}

/** `"$KW_IN/..." "$KW_IN/..."`: the files of a content, as arguments for `cat`. */
export function inputWords(content: Content): string {
  return inputsOf(content)
    .map((input) => `"$KW_IN/${inputName(input)}"`)
    .join(' ');
}

export function inputsOf(content: Content): readonly (TextRef | Slot)[] {
  return 'slot' in content ? [content] : content;
}

/** Shell that gives a file this content, and keeps its mode and owner. */
export const rewriteShell = (path: string, content: TextRef): string =>
  `(umask 077; cat ${inputWords([content])} > "$KW_IN/new"); kw_rewrite ${quote(path)}`;
