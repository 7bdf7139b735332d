import { below, CRD, isWorkload, textOf, type ApiObject } from '../../model/api-object.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import {
  common,
  isEmpty,
  managersOf,
  minus,
  ownedBy,
  partAt,
  podPart,
  setAt,
  union,
  type FieldSet,
  type Manager,
} from './field-sets.ts';
import { isSecret } from './object-fields.ts';

/** Holds ignored fields, which the API server would remove if they had no manager. */
const KEEPER = 'kubewright.ignored';
const LAST_APPLIED = ['metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration'];
const RELEASE_MARK = ['metadata', 'annotations', 'meta.helm.sh/release-name'];
/** These write a whole object from a file. */
const AUTHOR = /^(helm|kubectl(-create|-replace|-client-side-apply)?|kubewright-.*)$/;

export const isKubectl = (manager: string): boolean => /^kubectl(-|$)/.test(manager);

export interface Applying {
  readonly object: ApiObject;
  readonly manager: string;
  /** The paths of `ignore` for this object. */
  readonly ignored: readonly (readonly string[])[];
  /** The fields that the last run applied. */
  readonly recorded: FieldSet;
}

/**
 * The managers that a live object needs before an apply. Undefined if it has them.
 * An apply removes only fields that its manager owns alone. So the manager gets the fields that must follow the file,
 * and gives away the ignored ones. No value changes by that.
 */
export function nextManagers(live: ApiObject, applying: Applying): readonly Manager[] | undefined {
  const { object, manager, ignored } = applying;
  const before = managersOf(live);
  if (before.length === 0) return undefined;
  const own = before.find((each) => each.manager === manager && each.operation === 'Apply');
  const obsolete = obsoleteFields(live, object, own?.fieldsV1 ?? {});
  const shares = before.map((each) => ({ each, taken: union([takenFrom(each, own, applying), obsolete]) }));
  const all = union(shares.map(({ taken }) => taken));
  const kept = union(ignored.map((path) => partAt(all, path)));
  const format = { apiVersion: object.apiVersion, fieldsType: 'FieldsV1' };
  const after = [
    { ...format, manager, operation: 'Apply', fieldsV1: minus(all, kept) },
    { ...format, manager: KEEPER, operation: 'Update', fieldsV1: kept },
    ...shares.map(({ each, taken }) => ({ ...each, fieldsV1: minus(each.fieldsV1, taken) })),
  ].filter(({ fieldsV1 }) => !isEmpty(fieldsV1));
  return summaryOf(before) === summaryOf(after) ? undefined : after;
}

const summaryOf = (managers: readonly Manager[]): string =>
  managers
    .filter(({ fieldsV1 }) => !isEmpty(fieldsV1))
    .map(({ manager, operation, fieldsV1 }) => canonicalJson([manager, operation, fieldsV1]))
    .sort()
    .join();

function takenFrom(other: Manager, own: Manager | undefined, applying: Applying): FieldSet {
  const { manager, subresource, fieldsV1 } = other;
  if (subresource !== undefined) return {};
  if (isPredecessor(other, own === undefined, applying)) return fieldsV1;
  if (!isKubectl(manager)) return {};
  // Other additions stay, because hooks and people store keys and certificates with kubectl.
  const ofFile = union([applying.recorded, ownedBy(own === undefined ? [] : [own])]);
  return union([podPart(fieldsV1), common(fieldsV1, ofFile)]);
}

function isPredecessor(other: Manager, isTakeOver: boolean, { manager, object }: Applying): boolean {
  if (other.manager === manager || other.manager === KEEPER) return true;
  const isClientSide = other.operation === 'Update' && !isEmpty(partAt(other.fieldsV1, LAST_APPLIED));
  // kubectl itself takes these fields in a server-side apply.
  if (isClientSide && manager !== 'helm') return true;
  const isShared = object.kind === 'Namespace' || object.kind === CRD;
  // Programs with Helm's library, such as that of Cilium, write under their own name.
  const isHelm = manager === 'helm' && !isKubectl(other.manager) && !isEmpty(partAt(other.fieldsV1, RELEASE_MARK));
  return isTakeOver && !isShared && (isClientSide || isHelm || AUTHOR.test(other.manager));
}

/** The key of a workload's strategy, if the file leaves rolling updates and the live object has their settings. */
export function leftStrategy(live: ApiObject, object: ApiObject): string | undefined {
  const key = object.kind === 'Deployment' ? 'strategy' : 'updateStrategy';
  const leaves = isWorkload(object) && ['Recreate', 'OnDelete'].includes(textOf(below(object, 'spec', key, 'type')));
  return leaves && below(live, 'spec', key, 'type') === 'RollingUpdate' ? key : undefined;
}

/** Fields that the API server has derived from earlier ones. Nobody owns them, so no apply would remove them. */
function obsoleteFields(live: ApiObject, object: ApiObject, own: FieldSet): FieldSet {
  const strategy = leftStrategy(live, object);
  if (strategy !== undefined) {
    const path = ['spec', strategy, 'rollingUpdate'];
    const settings = Object.keys(below(live, ...path) ?? {}).map((key) => setAt([key]));
    return setAt(path, { '.': {}, ...union(settings) });
  }
  if (!isSecret(object)) return {};
  const hasLeft = (key: string): boolean =>
    own['f:stringData']?.[`f:${key}`] !== undefined && below(object, 'stringData', key) === undefined;
  return union(
    Object.keys(live['data'] ?? {})
      .filter(hasLeft)
      .map((key) => setAt(['data', key])),
  );
}
