import type { ChangeJson } from '../contract/plan.ts';
import { canonicalJson } from '../util/canonical-json.ts';
import { nameRanges } from '../util/name-ranges.ts';

const SHOWN_SETTINGS = 6;

/** A line of the summary. */
export interface Row {
  readonly label: string;
  readonly work: readonly string[];
}

/** The differences between the cluster file and a running cluster, in a few lines. */
export function changeRows(changes: readonly ChangeJson[]): readonly Row[] {
  const nodes = (kind: 'joins' | 'leaves' | 'rejoins'): readonly string[] => {
    const names = changes.flatMap((change) => (change.change === kind ? [change.node] : []));
    return names.length === 0 ? [] : [nameRanges(names)];
  };
  const settings = changes.flatMap((change) => (change.change === 'setting' ? [settingWords(change)] : []));
  const more = settings.length - SHOWN_SETTINGS;
  return [
    {
      label: 'version',
      work: changes.flatMap((change) => (change.change === 'version' ? [`${change.from} -> ${change.to}`] : [])),
    },
    { label: 'joins', work: nodes('joins') },
    { label: 'leaves', work: nodes('leaves') },
    { label: 'joins again', work: nodes('rejoins') },
    ...[...settings.slice(0, SHOWN_SETTINGS), ...(more > 0 ? [`and ${more} more`] : [])].map((words) => ({
      label: 'setting',
      work: [words],
    })),
  ].filter(({ work }) => work.length > 0);
}

/** Of two lists, only the entries that differ are shown. */
function settingWords({ field, from, to }: Extract<ChangeJson, { change: 'setting' }>): string {
  const words = (value: unknown, other: unknown): string => {
    if (!Array.isArray(value) || !Array.isArray(other)) return valueWords(value);
    const others = new Set(other.map(valueWords));
    const own = value.map(valueWords).filter((item) => !others.has(item));
    return own.length === 0 ? valueWords(null) : own.join(', ');
  };
  const [before, after] = [words(from, to), words(to, from)];
  // Only the order or a hidden value differs.
  return before === after ? `${field} changes` : `${field}: ${before} -> ${after}`;
}

function valueWords(value: unknown): string {
  if (value === null) return 'not set';
  return typeof value === 'string' ? value : canonicalJson(value);
}
