import { coreRef, MANY, objectsIn, type ApiWrite } from '../../facts/writes/api-write.ts';
import { isWorkload } from '../../model/api-object.ts';
import { objectName, type ObjectRef } from '../../model/part-lists.ts';
import type { Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command, quote, type Word } from '../../shell/quote.ts';
import type { WriteContext } from '../effects.ts';
import { inputsOf, inputWords } from '../kind.ts';

/** The objects of a write. The node may find them only during the run, and `tried` then stands for them. */
export interface Targets {
  /** kubectl's words before the verb. */
  readonly scope?: readonly Word[];
  /** Its words after the verb. */
  readonly words: readonly Word[];
  readonly tried: readonly Pick<ApiWrite, 'object' | 'among' | 'isRough'>[];
}

/** Objects of one namespace, or of the whole cluster. */
export function named(...refs: readonly ObjectRef[]): Targets {
  const namespace = refs.findLast((ref) => ref.namespace !== undefined)?.namespace;
  // Reviewed plans have these spellings.
  const wordsOf = (ref: ObjectRef): readonly string[] =>
    refs.length > 1 || isWorkload(ref) ? [objectName(ref)] : [ref.kind.toLowerCase(), ref.name];
  return {
    scope: namespace === undefined ? [] : ['-n', namespace],
    words: refs.flatMap(wordsOf),
    tried: refs.map((object) => ({ object })),
  };
}

export const selectedPods = (namespace: string, among: Readonly<Record<'labels' | 'fields', string>>): Targets => ({
  scope: ['-n', namespace],
  words: ['pods', '--selector', among.labels, '--field-selector', among.fields],
  tried: [{ object: coreRef('Pod', `${namespace}/${MANY}`), among }],
});

/** The objects or the patch that a write sends. If the node makes them during the run, `tried` stands for them. */
export interface Body {
  /** Shell that prints them. */
  readonly printer: string;
  /** The same text, if it is short enough for an argument. */
  readonly json?: string;
  readonly tried: (context: WriteContext) => readonly unknown[];
}

export function literal(value: object, json = JSON.stringify(value)): Body {
  return { printer: command('printf', '%s', json), json, tried: () => [value] };
}

/** Texts of the plan. The script must list them as its inputs. */
export function planned(content: Content): Body {
  const textOf = ({ texts }: WriteContext): string =>
    inputsOf(content)
      .map((part) => ('text' in part ? (texts[part.text] ?? '') : ''))
      .join('');
  return { printer: `cat ${inputWords(content)}`, tried: (context) => objectsIn(textOf(context)) };
}

/**
 * The ConfigMap `namespace/name` with entries from files of the node. `files` has a shell word for each key, or is that
 * of a directory. `data` has the entries that the plan knows.
 */
export function entriesFrom(
  configMap: string,
  files: string | Readonly<Record<string, string>>,
  data: Readonly<Record<string, string>> = {},
): Body {
  const ref = coreRef('ConfigMap', configMap);
  const [{ apiVersion, kind, ...metadata }, { scope = [], words }] = [ref, named(ref)];
  const sources =
    typeof files === 'string' ? [files] : Object.entries(files).map(([key, file]) => `${quote(key)}=${file}`);
  const flags = sources.map((source) => ({ shell: `--from-file=${source}` }));
  return {
    printer: kubectl(...scope, 'create', ...words, '--dry-run=client', '-o', 'json', ...flags),
    tried: () => [{ apiVersion, kind, metadata, data }],
  };
}
