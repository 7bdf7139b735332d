import type { ApiReply } from '../../shell/api-call.ts';
import type { ApiList } from './api-lists.ts';

/** A section of an answer that the workstation reads from the API, while the node runs the script for the others. */
export type ApiRead = ObjectsRead | ListRead;

export interface ObjectsRead {
  readonly name: string;
  readonly paths: readonly string[];
  /**
   * - `object`: the answer for the only path. It fails if there is nothing at the path.
   * - `list`: all objects that exist, in the form that `listedObjects` reads.
   * - `lines`: one answer a line, whatever its status, except 429.
   */
  readonly form: 'object' | 'list' | 'lines';
  readonly accept?: string;
}

/** All pages of a list. */
export interface ListRead {
  readonly name: string;
  readonly list: ApiList<string>;
  readonly print: (kept: readonly string[]) => string;
}

type ListPlace = Omit<ApiList, 'keep'>;

/** A list for `itemsIn`. `trim` leaves out what is large and not needed. */
export function itemsRead<Item>(name: string, list: ListPlace, trim: (item: Item) => object): ListRead {
  const keep = (item: Item): readonly string[] => [JSON.stringify(trim(item))];
  return { name, list: { ...list, keep }, print: (items) => `{"items":[${items.join()}]}` };
}

/** Throws if the section is not JSON. */
export function itemsIn<Item>(sections: ReadonlyMap<string, string>, name: string): readonly Item[] {
  return (JSON.parse(sections.get(name) ?? '') as { readonly items?: readonly Item[] | null }).items ?? [];
}

/** A list as lines for `fieldsOf`. An item without fields has no line. No value can add a field or a line. */
export function rowsRead<Item>(
  name: string,
  list: ListPlace,
  fields: (item: Item) => readonly (string | undefined)[],
): ListRead {
  const keep = (item: Item): readonly string[] => {
    const row = fields(item).map((field = '') => field.replaceAll(/[|\n]/g, ' '));
    return row.length === 0 ? [] : [row.join('|')];
  };
  return { name, list: { ...list, keep }, print: (rows) => rows.map((row) => `${row}\n`).join('') };
}

const [OK, NOT_FOUND, BUSY] = [200, 404, 429];

export const whyFailed = (path: string, { status, text }: ApiReply): string =>
  status === 0 ? text : `the API server answered with status ${status} for ${path.replace(/\?.*/, '')}`;

/** The section for the replies to the paths of a read. */
export function textOfReplies(
  { form, paths }: ObjectsRead,
  replies: readonly ApiReply[],
): { readonly text: string } | { readonly why: string } {
  const isTaken = (status: number): boolean =>
    form === 'lines' ? status !== 0 && status !== BUSY : status === OK || (form === 'list' && status === NOT_FOUND);
  const failed = replies.find(({ status }) => !isTaken(status));
  if (failed !== undefined) return { why: whyFailed(paths[replies.indexOf(failed)] ?? '', failed) };
  if (form !== 'list') return { text: replies.map(({ text }) => text).join('\n') };
  return { text: `{"items":[${replies.flatMap(({ status, text }) => (status === OK ? [text] : [])).join()}]}` };
}
