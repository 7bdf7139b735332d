import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';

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
  /** If the cluster does not serve the path, the list is empty. */
  readonly isOptional?: true;
  /** What stays in memory of an item. */
  readonly keep: (item: never) => readonly Kept[];
}

export type ApiLists = Readonly<Record<string, ApiList>>;
export type Listed<Lists extends ApiLists> = {
  readonly [Name in keyof Lists]: readonly ReturnType<Lists[Name]['keep']>[number][];
};

export const METADATA_LIST = 'application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadataList';

/** `page`: the number of items, and the token of the previous page. */
export function pathWith(
  path: string,
  { labels, fields }: Selectors,
  page: { readonly limit?: number; readonly continue?: string | undefined } = {},
): string {
  const query = Object.entries({ labelSelector: labels, fieldSelector: fields, ...page }).flatMap(([key, value]) =>
    value === undefined ? [] : [`${key}=${encodeURIComponent(value)}`],
  );
  return query.length === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${query.join('&')}`;
}
