import { gunzipSync } from 'node:zlib';
import type { ListMeta, ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import { AppError } from '../../errors/app-error.ts';
import { CURL_TIMED_OUT, urlOf } from '../../shell/api-requests.ts';
import { command } from '../../shell/quote.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** An item of a list. The published types also describe requests, so their names are optional. */
export type Named<Json = object> = Json & { readonly metadata: ObjectMeta & { readonly name: string } };

/** Selectors in the API's own syntax. */
export interface Selectors {
  readonly labels?: string | undefined;
  readonly fields?: string | undefined;
}

/** A list whose pages the workstation parses. Not for content that must stay on the node, such as that of Secrets. */
export interface ApiList<Kept = unknown> extends Selectors {
  readonly path: string;
  /** The API server sends only the metadata of each item. */
  readonly isMetadata?: true;
  /** What stays in memory of an item. */
  readonly keep: (item: never) => readonly Kept[];
}

/** The names must be safe as file names. */
export type ApiLists = Readonly<Record<string, ApiList>>;
export type Listed<Lists extends ApiLists> = {
  readonly [Name in keyof Lists]: readonly ReturnType<Lists[Name]['keep']>[number][];
};

/** Items in a page, as in kubectl. */
const PAGE = 500;
/** For one list. Twice the number of pods that Kubernetes supports. */
const MOST_ITEMS = 300_000;
/** For the JSON of all lists in an answer: 150,000 pods of 55 KB. */
export const LISTS_LIMIT_BYTES = 8 * 1024 ** 3;
/** For the answer of a look, with its Nodes compressed: 5,000 Nodes of 25 KB, even if they did not shrink. */
export const LOOK_LIMIT_BYTES = 192 * 1024 ** 2;
/** Half of the longest text that Node can hold. */
const PAGE_LIMIT_BYTES = 256 * 1024 ** 2;

export const METADATA_LIST = 'application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadataList';
export const LIST_START = '#list ';
const PAGE_END = '#page';

export const LIST_FUNCTION = shellFile('facts/api/list.sh', { values: { API_URL: urlOf(''), CURL_TIMED_OUT } });

export function pathWith(path: string, { labels, fields }: Selectors, limit?: number): string {
  const query = Object.entries({ labelSelector: labels, fieldSelector: fields, limit }).flatMap(([key, value]) =>
    value === undefined ? [] : [`${key}=${encodeURIComponent(value)}`],
  );
  return query.length === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${query.join('&')}`;
}

/** Shell that prints a list for `ListReader`. It needs `LIST_FUNCTION` and `API_ACCESS`. */
export const listShell = (name: string, list: Omit<ApiList, 'keep'>): string =>
  command('kw_list', name, list.isMetadata ? METADATA_LIST : 'application/json', pathWith(list.path, list, PAGE));

interface Page {
  readonly metadata?: ListMeta;
  /** An empty list of metadata has `null`. */
  readonly items?: readonly Partial<Named>[] | null;
}

interface Progress {
  readonly list: ApiList;
  readonly kept: unknown[];
  items: number;
  isWhole: boolean;
}

const invalid = (why: string, cause?: unknown): AppError =>
  new AppError('remote-failed', `the answer of the machine is invalid: ${why}`, { retry: 'safe', cause });

function named(item: Partial<Named>): Partial<Named> {
  if (typeof item.metadata?.name !== 'string') throw new TypeError('it has no name');
  return item;
}

/**
 * Reads the output of `kw_list` as it arrives. A list starts with the line `#list NAME`, and may start again. Each page
 * is compressed, in base64, and ends with the line `#page`. Only one page is in memory at a time.
 * Throws `remote-failed` for any other output, and beyond the limits.
 */
export class ListReader<Lists extends ApiLists> {
  readonly #lists: Lists;
  readonly #progress = new Map<string, Progress>();
  #current: Progress | undefined;
  readonly #packed: Buffer[] = [];
  #packedBytes = 0;
  #bytes = 0;

  constructor(lists: Lists) {
    this.#lists = lists;
  }

  /** Takes whole lines. Skips lists that it does not know. */
  take(lines: string): this {
    for (const line of lines.split('\n')) {
      if (line.startsWith(LIST_START)) this.#start(line.slice(LIST_START.length));
      else if (line === '' || this.#current === undefined) continue;
      else if (line === PAGE_END) this.#add(this.#current, this.#page());
      else this.#hold(Buffer.from(line, 'base64'));
    }
    return this;
  }

  /** Throws unless the API server has marked a page of each list as its last one. */
  whole(): Listed<Lists> {
    const entries = Object.entries(this.#lists).map(([name, { path }]) => {
      const progress = this.#progress.get(name);
      if (progress?.isWhole !== true) throw invalid(`the list ${path} is incomplete`);
      return [name, progress.kept];
    });
    return Object.fromEntries(entries) as Listed<Lists>;
  }

  #start(name: string): void {
    const list = Object.hasOwn(this.#lists, name) ? this.#lists[name] : undefined;
    this.#current = list && { list, kept: [], items: 0, isWhole: false };
    if (this.#current !== undefined) this.#progress.set(name, this.#current);
    this.#release();
  }

  #hold(bytes: Buffer): void {
    this.#packedBytes += bytes.length;
    if (this.#packedBytes > PAGE_LIMIT_BYTES) throw invalid(`a page has more than ${PAGE_LIMIT_BYTES} bytes`);
    this.#packed.push(bytes);
  }

  #release(): readonly Buffer[] {
    this.#packedBytes = 0;
    return this.#packed.splice(0);
  }

  #page(): Page | null {
    try {
      const json = gunzipSync(Buffer.concat(this.#release()), { maxOutputLength: PAGE_LIMIT_BYTES });
      this.#bytes += json.length;
      return JSON.parse(json.toString()) as Page | null;
    } catch (cause) {
      throw invalid(`a page is damaged, or has more than ${PAGE_LIMIT_BYTES} bytes`, cause);
    }
  }

  #add(progress: Progress, page: Page | null): void {
    const { path, keep } = progress.list;
    const items = page?.items === null ? [] : page?.items;
    if (items?.length === undefined || progress.isWhole)
      throw invalid(`${path} sent something that is not its next page`);
    progress.items += items.length;
    if (progress.items > MOST_ITEMS || this.#bytes > LISTS_LIMIT_BYTES)
      throw new AppError(
        'remote-failed',
        `${path} is larger than kubewright supports: ${MOST_ITEMS} objects in a list, and ${LISTS_LIMIT_BYTES} bytes in all lists`,
      );
    try {
      for (const item of items) progress.kept.push(...keep(named(item) as never));
    } catch (cause) {
      throw invalid(`${path} has an item that cannot be read: ${cause instanceof Error ? cause.message : ''}`, cause);
    }
    progress.isWhole = !page?.metadata?.continue;
  }
}

/** The entry of `sectionsOf` with the lists that a script has printed before its sections. */
export const LISTS_SECTION = '#lists';

/** The answer to an `itemsQuestion`. Throws if it is not the whole list. */
export function itemsIn<Kept>(
  sections: ReadonlyMap<string, string>,
  name: string,
  list: ApiList<Kept>,
): readonly Kept[] {
  const first = JSON.parse(sections.get(name) ?? '') as Page;
  if (!first.metadata?.continue) return (first.items ?? []).flatMap((item) => list.keep(item as never));
  const reader = new ListReader<ApiLists>({ [name]: list }).take(sections.get(LISTS_SECTION) ?? '');
  return reader.whole()[name] as readonly Kept[];
}
