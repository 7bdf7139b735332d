declare const foreignBrand: unique symbol;

/**
 * A text from an object that all nodes share, as the cluster has it. It may contain a value of one node, so it can be
 * read but not written anywhere. Shared state accepts only `ClusterScoped` values.
 * Only the flag table converts one into the other (`operations/audit/rules/pass-foreign.ts`).
 */
export type Foreign = string & { readonly [foreignBrand]: true };

/** Entries of ConfigMaps by `namespace/name` and key. */
export type ForeignObjects = Readonly<Record<string, Readonly<Record<string, Foreign>>>>;

/** Accepts any text, because the result may do less than a plain string. */
export function foreign(text: string): Foreign {
  return text as Foreign;
}

export function foreignObjects(objects: Readonly<Record<string, Readonly<Record<string, string>>>>): ForeignObjects {
  return objects as ForeignObjects;
}
