import type { ObjectRef } from '../../model/part-lists.ts';
import { linesOf } from '../../facts/observe/sections.ts';

/** One line of `LISTING`. */
export interface ListedObject {
  readonly ref: ObjectRef;
  readonly uid: string;
  readonly resourceVersion: string;
  /** The release of Helm that it belongs to, as `namespace/name`. Empty if there is none. */
  readonly release: string;
  /** It has `helm.sh/resource-policy: keep`. */
  readonly isKept: boolean;
  /** A StatefulSet whose volume claims are deleted with it. */
  readonly deletesClaims?: boolean;
  /** Only meaningful for workloads. */
  readonly pods: { readonly ready: number; readonly wanted: number };
  /** The fields that each manager has applied and still owns, as JSON. */
  readonly fields: Readonly<Record<string, string>>;
}

/** Also reads the lines of `refLines`, which have only the first four columns. */
export function parseListing(text: string): readonly ListedObject[] {
  return linesOf(text).flatMap((line) => {
    const [apiVersion = '', kind = '', namespace = '', name = '', ...state] = line.split('\t');
    if (name === '' || !/^[\w./-]+$/.test(apiVersion) || !/^\w+$/.test(kind)) return [];
    return [{ ref: { apiVersion, kind, name, ...(namespace !== '' && { namespace }) }, ...stateOf(state) }];
  });
}

function stateOf([
  uid = '',
  resourceVersion = '',
  release = '',
  policy,
  ready,
  wanted,
  claims,
  ...managers
]: readonly string[]): Omit<ListedObject, 'ref'> {
  const fields = managers
    .filter((each) => each.includes('='))
    .map((each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)] as const);
  return {
    uid,
    resourceVersion,
    release: release === '/' ? '' : release,
    isKept: policy === 'keep',
    ...(claims === 'Delete' && { deletesClaims: true }),
    pods: { ready: Number(ready) || 0, wanted: Number(wanted) || 0 },
    fields: Object.fromEntries(fields),
  };
}

export function refLines(refs: readonly ObjectRef[]): string {
  return refs
    .map(({ apiVersion, kind, namespace = '', name }) => `${[apiVersion, kind, namespace, name].join('\t')}\n`)
    .join('');
}
