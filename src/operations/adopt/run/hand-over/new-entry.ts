import { stringify } from 'yaml';

export interface NewFile {
  /** As the cluster file names it: below its folder, below `~`, or absolute. */
  readonly path: string;
  readonly text: string;
  readonly isSecret?: true;
}

/** An entry for `spec.addons`, with the files that it names. */
export interface NewEntry {
  readonly group: 'charts' | 'manifests';
  readonly keys: object;
  readonly files: readonly NewFile[];
  readonly notes: readonly string[];
}

export const folderOf = (addon: string): string => `./addons/${addon}`;

/** kubectl and Helm read YAML 1.1, where words such as `Off` need quotes. */
export const yamlOf = (documents: readonly object[]): string =>
  documents
    .map((document) => stringify(document, { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false }))
    .join('---\n');
