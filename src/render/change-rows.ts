import type { PlanJson, SettingJson } from '../contract/plan.ts';
import { canonicalJson } from '../util/canonical-json.ts';
import { nameRanges } from '../util/name-ranges.ts';

/** A line of the summary. */
export interface Row {
  readonly label: string;
  readonly work: readonly string[];
}

/** The differences between the cluster file and a running cluster, in a few lines. */
export function changeRows({ changes = [], settings }: Pick<PlanJson, 'changes' | 'settings'>): readonly Row[] {
  const nodes = (kind: 'joins' | 'leaves' | 'rejoins'): readonly string[] => {
    const names = changes.flatMap((change) => (change.change === kind ? [change.node] : []));
    return names.length === 0 ? [] : [nameRanges(names)];
  };
  const ofEarlierVersion = changes.flatMap((change) =>
    change.change === 'setting' ? [{ ...change, key: change.field }] : [],
  );
  return [
    {
      label: 'version',
      work: changes.flatMap((change) => (change.change === 'version' ? [`${change.from} -> ${change.to}`] : [])),
    },
    { label: 'joins', work: nodes('joins') },
    { label: 'leaves', work: nodes('leaves') },
    { label: 'joins again', work: nodes('rejoins') },
    ...settingRows(settings ?? ofEarlierVersion),
  ].filter(({ work }) => work.length > 0);
}

/** Keys that follow each other with the same remarks share them. */
function settingRows(settings: readonly SettingJson[]): readonly Row[] {
  const remarks = settings.map(remarksOf);
  return settings.flatMap((setting, index) => {
    const own = remarks[index] ?? [];
    const shown = own.join() === remarks[index + 1]?.join() ? [] : own;
    return [
      { label: 'setting', work: [settingWords(setting)] },
      ...shown.map((line) => ({ label: '', work: [`  ${line}`] })),
    ];
  });
}

function remarksOf({ nodes, effect, applied }: SettingJson): readonly string[] {
  const where = nodes === undefined ? '' : `on ${nameRanges(nodes)}: `;
  const when = applied?.at.replace(/T(\d\d:\d\d).*/, ' at $1 UTC');
  return [
    ...(effect === undefined ? [] : [`${where}${effect}`]),
    ...(applied === undefined ? [] : [`undoes what ${applied.by} applied on ${when}`]),
  ];
}

/** Of two lists, only the entries that differ are shown. */
function settingWords({ key, from, to }: SettingJson): string {
  const words = (value: unknown, other: unknown): string => {
    if (!Array.isArray(value)) return valueWords(value);
    const others = new Set([other ?? []].flat().map(valueWords));
    const own = value.map(valueWords).filter((item) => !others.has(item));
    return own.length === 0 ? valueWords(null) : own.join(', ');
  };
  const [before, after] = [words(from, to), words(to, from)];
  // Only the order or a hidden value differs.
  return before === after ? `${key} changes` : `${key}: ${before} -> ${after}`;
}

function valueWords(value: unknown): string {
  if (value === null) return 'not set';
  return typeof value === 'string' ? value : canonicalJson(value);
}
