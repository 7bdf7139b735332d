import { placed } from '../../model/api-kinds.ts';
import { below, textOf, CRD, type ApiObject } from '../../model/api-object.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { type AddonInputs } from './addon-inputs.ts';
import { withoutIgnored } from './ignored-fields.ts';
import type { Rendering, RenderTarget } from './rendering.ts';

export type SortedObjects = Pick<Rendering, 'first' | 'others' | 'hooks'>;

/** The events of a hook. Empty for other objects. */
export const hookEvents = (object: ApiObject): readonly string[] =>
  textOf(below(object, 'metadata', 'annotations', 'helm.sh/hook')).match(/[\w-]+/g) ?? [];

export function sortChart(
  { crds, templates }: Readonly<Record<'crds' | 'templates', readonly ApiObject[]>>,
  entry: AddonInputs['entry'],
  kinds: RenderTarget['kinds'],
): SortedObjects {
  const final = (objects: readonly ApiObject[]): readonly ApiObject[] =>
    objects
      .filter((object) => hookEvents(object).length === 0)
      .map((object) => placed(withoutIgnored(object, entry.ignored), entry.namespace, kinds));
  const others = final(templates);
  const first = entry.type === 'chart' && entry.skipsCrds === true ? [] : withoutRepeats(final(crds));
  return { first, others, hooks: templates.filter((object) => hookEvents(object).length > 0) };
}

/** Helm adds these to every object of a release. */
export function withHelmMarks(object: ApiObject, { name, namespace }: AddonInputs['entry']): ApiObject {
  const { labels, annotations } = object.metadata;
  const marks = { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace };
  return {
    ...object,
    metadata: {
      ...object.metadata,
      labels: { ...labels, 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: { ...annotations, ...marks },
    },
  };
}

/** Several subcharts or files may bring the same CRD. */
function withoutRepeats(objects: readonly ApiObject[]): readonly ApiObject[] {
  return [...new Map(objects.map((object) => [canonicalJson(object), object])).values()];
}

const comesFirst = ({ kind }: ApiObject): boolean => kind === 'Namespace' || kind === CRD;

/**
 * kubectl applies objects in their order. Pods need their accounts and settings, and a webhook must not block the
 * objects that serve it.
 */
function rankOf({ kind }: ApiObject): number {
  if (/^(PriorityClass|ServiceAccount|Secret|ConfigMap|StorageClass|(Cluster)?Role(Binding)?)$/.test(kind)) return 0;
  if (kind === 'LimitRange' || kind === 'ResourceQuota') return 0;
  return kind.endsWith('WebhookConfiguration') ? 2 : 1;
}

export function sortManifests(all: readonly ApiObject[]): SortedObjects {
  return {
    first: withoutRepeats(all.filter(comesFirst)),
    others: all.filter((object) => !comesFirst(object)).sort((a, b) => rankOf(a) - rankOf(b)),
    hooks: [],
  };
}
