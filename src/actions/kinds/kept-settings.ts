import { KEPT_SETTINGS_NAME, type KeptSettings } from '../../facts/kept-settings.ts';
import { type Edit, taintWord } from '../edits/edit.ts';
import { editing, detailsOf } from '../edits/editing.ts';
import type { Kind } from '../kind.ts';

/**
 * The cluster records these labels and taints for a node that will join under this name.
 * A run that ends in between therefore loses none.
 */
export interface SettingsKeptAction extends KeptSettings {
  readonly kind: 'settings-kept';
  readonly node: string;
}

/** A new Node object has the labels and taints of the old one, and the cluster has no record of them any more. */
export interface SettingsBackAction extends KeptSettings {
  readonly kind: 'settings-back';
  readonly node: string;
}

const textOf = ({ labels, taints }: KeptSettings): string => JSON.stringify({ labels, taints });
const labelWords = ({ labels }: KeptSettings): readonly string[] =>
  Object.entries(labels).map(([key, value]) => `${key}=${value}`);
const wordsOf = (kept: KeptSettings): string =>
  [...labelWords(kept).map((word) => `label ${word}`), ...kept.taints.map((taint) => `taint ${taintWord(taint)}`)].join(
    ', ',
  ) || 'nothing';

export const settingsKeptKind: Kind<SettingsKeptAction> = {
  words: (action) => `keep for ${action.node}: ${wordsOf(action)}`,
  ...editing({
    goal: ({ node }) => `labels and taints are kept for ${node}`,
    edits: (action) => [
      { edit: 'entries', configMap: KEPT_SETTINGS_NAME, data: { [action.node]: textOf(action) }, ifMissing: 'create' },
    ],
  }),
};

/** Taints first: the labels may attract pods. */
const nodeEdits = ({ node, labels, taints }: SettingsBackAction): readonly Edit[] => [
  { edit: 'taints', node, taints },
  { edit: 'labels', node, labels },
];

export const settingsBackKind: Kind<SettingsBackAction> = {
  words: (action) => `give ${action.node} back: ${wordsOf(action)}`,
  ...editing({
    goal: ({ node }) => `${node} has its labels and taints back`,
    edits: (action) => [
      ...nodeEdits(action),
      { edit: 'entries', configMap: KEPT_SETTINGS_NAME, data: { [action.node]: null }, ifMissing: 'skip' },
    ],
  }),
  details: (action) => detailsOf(nodeEdits(action)),
};
