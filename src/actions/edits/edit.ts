import type { NodeFact } from '../../facts/cluster-facts.ts';
import type { ApiObject } from '../../model/api-object.ts';

export type NodeTaint = NodeFact['taints'][number];

/** Null removes the key. Other keys stay. */
export type Changes = Readonly<Record<string, string | null>>;

/** As a `node`, it stands for all nodes that exist when the script runs. */
export const ALL_NODES = '--all';

/** In an applied object, the script replaces it with the UID of the Node `owner`. */
export const OWNER_UID = 'UID-OF-THE-NODE';

/** One write through the API, as plain data. A `configMap` is `namespace/name`. */
export type Edit =
  | {
      readonly edit: 'entries';
      readonly configMap: string;
      readonly data: Changes;
      /** Without it, a missing ConfigMap fails the action. */
      readonly ifMissing?: 'create' | 'skip';
    }
  /** Creates or replaces the ConfigMap. Entries that somebody has added are lost. */
  | { readonly edit: 'all-entries'; readonly configMap: string; readonly data: Readonly<Record<string, string>> }
  | { readonly edit: 'labels'; readonly node: string; readonly labels: Changes }
  | { readonly edit: 'annotations'; readonly node: string; readonly annotations: Changes }
  /** Removes annotations from many nodes with one command. */
  | { readonly edit: 'unannotate'; readonly nodes: readonly string[]; readonly keys: readonly string[] }
  /** `drop`: `key:Effect` or `key` of taints that the node has. kubectl fails to remove a missing one. */
  | {
      readonly edit: 'taints';
      readonly node: string;
      readonly taints: readonly NodeTaint[];
      readonly drop?: readonly string[];
    }
  /** Removes the taint `key:Effect` if the node has it. */
  | { readonly edit: 'untaint'; readonly node: string; readonly id: string }
  | { readonly edit: 'cordon'; readonly node: string; readonly isCordoned: boolean }
  /** A server-side apply of an object that is deleted with the Node `owner`. */
  | { readonly edit: 'apply'; readonly object: ApiObject; readonly owner: string }
  | {
      readonly edit: 'delete';
      readonly kind: 'Node' | 'ConfigMap' | 'Secret';
      readonly namespace?: string;
      readonly names: readonly string[];
      /** Nothing depends on its end, so a finalizer must not hold the step. */
      readonly skipsWait?: true;
    };

export const taintId = ({ key, effect }: NodeTaint): string => `${key}:${effect}`;
export const taintWord = ({ key, value, effect }: NodeTaint): string =>
  value === '' ? `${key}:${effect}` : `${key}=${value}:${effect}`;

export const removing = (keys: readonly string[]): Changes => Object.fromEntries(keys.map((key) => [key, null]));

/** The taints of a node after the edit. */
export function taintsAfter(
  edit: Extract<Edit, { edit: 'taints' | 'untaint' }>,
  before: readonly NodeTaint[],
): readonly NodeTaint[] {
  const [added, dropped] = edit.edit === 'taints' ? [edit.taints, edit.drop ?? []] : [[], [edit.id]];
  const replaced = new Set([...added.map(taintId), ...dropped]);
  return [...before.filter((taint) => !replaced.has(taintId(taint)) && !replaced.has(taint.key)), ...added];
}
