import { isBuiltIn, kindName, kindsDefinedBy } from '../../model/api-kinds.ts';
import {
  below,
  identityOf,
  isJobOrPod,
  isWorkload,
  itemsOf,
  refOf,
  textOf,
  type ApiObject,
} from '../../model/api-object.ts';
import { changedFields, fieldsIn } from './object-fields.ts';
import type { Trial } from './trial.ts';

/** Rejections that depend on another object, with the kinds of that object. */
const DEPENDENT: readonly (readonly [RegExp, RegExp])[] = [
  [/(exceeded|failed) quota/, /^(ResourceQuota|LimitRange)$/],
  [/usage per (Container|Pod|PersistentVolumeClaim)/, /^LimitRange$/],
  [/must support resize/, /^StorageClass$/],
  [/ValidatingAdmissionPolicy/, /^ValidatingAdmissionPolicy/],
];

/**
 * Whether the API server may accept an object once the run has applied the others.
 * `coming` has the objects of all add-ons that may change.
 */
export function mayPassLater(
  object: ApiObject,
  message: string,
  { coming, dryRuns }: { readonly coming: readonly ApiObject[]; readonly dryRuns: ReadonlyMap<string, Trial> },
): boolean {
  const named = new Set(/denied (the )?request/.test(message) ? message.match(/\w[\w.-]*\w/g) : []);
  const matters = ({ kind, metadata, webhooks }: ApiObject): boolean =>
    DEPENDENT.some(([words, kinds]) => words.test(message) && kinds.test(kind)) ||
    (metadata.name !== object.metadata.name && named.has(metadata.name)) ||
    itemsOf(webhooks).some((webhook) => named.has(textOf(below(webhook, 'name'))));
  const changes = (other: ApiObject): boolean => {
    const { live, result } = dryRuns.get(identityOf(refOf(other))) ?? {};
    if (live === undefined || result === undefined) return true;
    return 'object' in result && changedFields(fieldsIn(live), fieldsIn(result.object)).length > 0;
  };
  return coming.some((other) => other !== object && matters(other) && changes(other));
}

/**
 * For objects whose kind the cluster does not serve: whether it cannot come with this run either.
 * Any pod may be an operator that defines kinds. Those of `tooLate` start only after the kind is needed.
 */
export function lacksKind(coming: readonly ApiObject[], tooLate: readonly ApiObject[]): (object: ApiObject) => boolean {
  const defined = new Set(kindsDefinedBy(coming).map(kindName));
  const late = new Set(tooLate);
  // A custom resource may make an operator that runs already install further kinds.
  const acts = (other: ApiObject): boolean => isWorkload(other) || isJobOrPod(other) || !isBuiltIn(other);
  const actors = coming.filter((other) => acts(other) && !late.has(other));
  return (object) =>
    !isBuiltIn(object) &&
    !defined.has(kindName(object)) &&
    actors.every((other) => kindName(other) === kindName(object));
}
