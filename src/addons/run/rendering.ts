import type { ApiKind } from '../../model/api-kinds.ts';
import type { ApiObject } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';

/** Reads an object or a list by its path. Undefined if there is none. */
export type ClusterReader = (path: string) => Promise<unknown>;

/** The cluster as it will be when the step of an add-on runs. */
export interface RenderTarget {
  readonly kubernetes: string;
  readonly kinds: readonly ApiKind[];
  /** Of the release. 1 is an installation. */
  readonly revision: number;
  /** Undefined if the cluster does not exist yet. */
  readonly read: ClusterReader | undefined;
  /** The objects that the run applies first. */
  readonly earlier: readonly ApiObject[];
  /** The namespaces that the run ensures first. */
  readonly namespaces: readonly string[];
}

/** One field of one object, with the path of `fieldsIn`. */
export interface FieldRef {
  readonly object: ObjectRef;
  readonly path: string;
}

/** The objects of an add-on, each with the namespace that it will have, and without ignored fields. */
export interface Rendering {
  /** Of the chart or of Calico. Empty for other manifests. */
  readonly version: string;
  /** kubewright applies these before the others. For a chart, they are the contents of `crds/`. */
  readonly first: readonly ApiObject[];
  readonly others: readonly ApiObject[];
  readonly hooks: readonly ApiObject[];
  /** Fields that differ in every rendering. */
  readonly random: readonly FieldRef[];
  /**
   * Fields that depend on secret values or on Secrets of the cluster, by `fieldId`, or `*` for all.
   * A path ends with a wildcard where a key depends on them.
   */
  readonly hidden: readonly string[];
  /** The values of the Secrets that the chart has read. */
  readonly lookedUp?: readonly string[];
  /** The kinds that it saw or defines, as `kindLines`. Absent if it never asks for API versions. */
  readonly apis?: readonly string[];
  /** Add-ons that must come first, because their kinds change these objects. */
  readonly after?: readonly string[];
  /** The template that an object comes from, by its kind and name, such as `Deployment web`. */
  readonly sources?: ReadonlyMap<string, string>;
  readonly archive?: Buffer;
  readonly withoutIgnored?: string | undefined;
}
