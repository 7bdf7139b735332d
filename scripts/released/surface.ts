/**
 * What users can rely on: places, such as a field or a flag, with their traits.
 * A plain trait is a promise, and must stay. A trait that starts with `!` is a burden on users, such as a required key
 * or an output that may be null. A burden may go, but a released place must not get a new one.
 */
export type Surface = readonly Place[];
export type Place = readonly [name: string, ...traits: string[]];

/** Whether users write a value or read it. */
export type Direction = 'input' | 'output';

/** One line for each change that can break a user of the release. */
export function findLosses(released: Surface, today: Surface): readonly string[] {
  const traitsByName = new Map(today.map(([name, ...traits]) => [name, traits]));
  return released.flatMap(([name, ...before]) => {
    const now = traitsByName.get(name);
    if (now === undefined) return [`${name}: is gone`];
    const lost = before.filter((trait) => !isBurden(trait) && !now.includes(trait));
    const added = now.filter((trait) => isBurden(trait) && !before.some((old) => covers(old, trait)));
    return [...lost.map((trait) => `${name}: lost ${trait}`), ...added.map((trait) => `${name}: new ${trait}`)];
  });
}

function isBurden(trait: string): boolean {
  return trait.startsWith('!');
}

/** A bound may become wider. */
function covers(old: string, burden: string): boolean {
  if (old === burden) return true;
  const [oldKeyword, oldBound] = old.split(' ');
  const [keyword = '', bound] = burden.split(' ');
  if (keyword !== oldKeyword) return false;
  if (/min/i.test(keyword)) return Number(bound) <= Number(oldBound);
  return /max/i.test(keyword) && Number(bound) >= Number(oldBound);
}
