import type { ApiKind } from '../../model/api-kinds.ts';
import type { ApiObject } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';

/** The cluster that a chart is rendered for. */
export interface RenderTarget {
  readonly kubernetes: string;
  readonly kinds: readonly ApiKind[];
  readonly isUpgrade: boolean;
}

/** One field of one object, with the path of `fieldsIn`. */
export interface FieldRef {
  readonly object: ObjectRef;
  readonly path: string;
}

/** The objects of an add-on, each with the namespace that it will have, and without ignored fields. */
export interface Rendering {
  /** Of the chart. Empty for manifests. */
  readonly version: string;
  /** kubewright applies these before the others. For a chart, they are the contents of `crds/`. */
  readonly first: readonly ApiObject[];
  readonly others: readonly ApiObject[];
  readonly hooks: readonly ApiObject[];
  /** Fields that differ in every rendering. */
  readonly random: readonly FieldRef[];
  /**
   * Fields that depend on secret values, by `fieldId`, or `*` for all.
   * A path ends with a wildcard where a key depends on them.
   */
  readonly hidden: readonly string[];
  readonly archive?: Buffer;
  readonly withoutIgnored?: string | undefined;
}
