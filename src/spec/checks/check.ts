import type { Minor } from '../../catalogue/release.ts';
import type { KnownSettings } from '../../model/known-settings.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';

/** Data for checks in addition to the file. */
export interface FileCheckContext {
  /** All supported minor versions. */
  readonly minors: readonly Minor[];
  /** The minor version that the file names. Undefined if it is not supported, which another check reports. */
  readonly minor: Minor | undefined;
  /** Settings that the programs of the minor version accept. Without one, those that any of them accepts. */
  readonly settings: KnownSettings;
  /** The original file, where nodes do not have the values of their pools. */
  readonly written: PartlyClusterFile;
  /** Whether the schema has rejected the value at a path. That problem is already reported. */
  readonly isRefused: (path: DocumentPath) => boolean;
  /** A single value exactly as in the file. */
  readonly sourceAt: (path: DocumentPath) => string | undefined;
}

/**
 * Checks the valid parts of the file, where nodes have the values of their pools. Returns all problems that it finds.
 */
export type Check = (file: PartlyClusterFile, context: FileCheckContext) => readonly SpecFinding[];

/** Text that follows the name of a program or a configuration, if the version is supported. */
export function ofVersion({ minor }: Pick<FileCheckContext, 'minor'>): string {
  return minor === undefined ? '' : ` of Kubernetes ${minor.minor}`;
}

/** Of the next minor version, kubewright cannot say whether it has a setting, or whether that belongs to one node. */
export function notClassified(
  { minor }: Pick<FileCheckContext, 'minor'>,
  setting: string,
): Pick<SpecFinding, 'message' | 'why' | 'fix'> | undefined {
  if (minor?.presumedFrom === undefined) return undefined;
  return {
    message: `Kubernetes ${minor.presumedFrom} has no ${setting}, and kubewright does not know ${minor.minor} yet`,
    why: 'a new setting may carry the identity of one node',
    fix: 'correct the name, remove it, or update kubewright',
  };
}

/** Text with other minor versions that have the missing setting. The file was probably written for one of them. */
export function inOthers(
  { minors }: Pick<FileCheckContext, 'minors'>,
  has: (settings: KnownSettings) => boolean,
): string | undefined {
  const others = minors.filter(({ settings }) => has(settings)).map(({ minor }) => minor);
  return others.length === 0 ? undefined : `; that of ${others.join(', ')} has it`;
}

/** A node with its position in the list. */
export interface PlacedNode {
  readonly index: number;
  readonly node: NonNullable<NonNullable<NonNullable<PartlyClusterFile['spec']>['nodes']>[number]>;
}

export function placedNodes(file: PartlyClusterFile): readonly PlacedNode[] {
  return (file.spec?.nodes ?? []).flatMap((node, index) => (node === undefined ? [] : [{ index, node }]));
}

/** `cp-1`, or the node's path in the file if it has no name. */
export function nodeWords({ index, node }: PlacedNode): string {
  return node.name ?? `spec.nodes[${index}]`;
}
