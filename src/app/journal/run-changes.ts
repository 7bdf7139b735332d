import type { PlanJson } from '../../contract/plan.ts';
import { nameRanges } from '../../util/name-ranges.ts';

const SHOWN = 3;
/** The list of runs reads only the start of each journal. */
const MOST_CHARACTERS = 200;

const VERBS = {
  joins: ['joins', 'join'],
  leaves: ['leaves', 'leave'],
  rejoins: ['joins again', 'join again'],
} as const;

/** What a run changes, in a few words. It names keys, and never their values. */
export function runChanges({ changes = [], settings = [], addons = [], steps }: PlanJson): string {
  const ofNodes = Object.entries(VERBS).flatMap(([kind, [one, several]]) => {
    const names = changes.flatMap((each) => (each.change === kind && 'node' in each ? [each.node] : []));
    return names.length === 0 ? [] : [`${nameRanges(names)} ${names.length === 1 ? one : several}`];
  });
  const named = [
    ...ofNodes,
    ...changes.flatMap((change) => (change.change === 'version' ? [`Kubernetes ${change.to}`] : [])),
    ...settings.map(({ key }) => key),
    ...addons.map(({ operation, name }) => `${operation} ${name}`),
  ];
  const titles = steps.filter(({ actions }) => actions.some(({ role }) => role === 'goal')).map(({ title }) => title);
  const all = [...new Set(named.length > 0 ? named : titles)];
  const more = all.length > SHOWN ? `; and ${all.length - SHOWN} more` : '';
  return all.slice(0, SHOWN).join('; ').slice(0, MOST_CHARACTERS) + more;
}
