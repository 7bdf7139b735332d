import { POD_FIELDS, type ApiAddition } from '../../model/api-addition.ts';
import { below } from '../../model/api-object.ts';
import type { ApiList, Named } from '../api/api-lists.ts';

/** No value, and the defaults of the added fields. OpenAPI lacks them, so tests ask the real API servers. */
const UNSET: readonly unknown[] = [undefined, null, false, 'HTTP1'];
/** The controller manager creates it. */
const OF_KUBERNETES = 'ClusterTrustBundle kubernetes.io:kube-apiserver-serving:';

/** `*` stands for each entry of a list or a map. */
function isSet(value: unknown, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined) return !UNSET.includes(value);
  if (typeof value !== 'object' || value === null) return false;
  return (name === '*' ? Object.values(value) : [below(value, name)]).some((inner) => isSet(inner, rest));
}

/** The lists with a line for each object or field that uses these additions. A line may come more than once. */
export function lossLists(additions: readonly ApiAddition[]): readonly ApiList<string>[] {
  const ofPods = additions.find(({ kind }) => kind === 'Pod')?.fields ?? [];
  const expanded = (field: string): readonly string[] =>
    field.endsWith(POD_FIELDS) ? ofPods.map((ofPod) => field.replace(POD_FIELDS, ofPod)) : [field];
  return additions.map(({ kind, path, fields }) => {
    const added = fields?.flatMap(expanded).map((field) => [field, field.split('.')] as const);
    const keep = (item: Named): readonly string[] => {
      const { namespace, name } = item.metadata;
      const lost = added?.flatMap(([field, keys]) => (isSet(item, keys) ? [field] : [])) ?? ['the whole object'];
      const lines = lost.map((what) => `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}: ${what}`);
      return lines.filter((line) => !line.startsWith(OF_KUBERNETES));
    };
    return { path, isOptional: true, keep };
  });
}
