import { formatPath, valueAt, type DocumentPath } from './document-path.ts';
import { meaningOfKey } from './key-meanings.ts';
import { clusterFileSchema } from './schema.ts';
import { ANY_ITEM, ANY_NAME, freeMapAt, keysAt, placesOfKey } from './schema-walk.ts';
import { editDistance, suggest } from './suggest.ts';

/** The probable meaning of an unknown key, and what to write instead. */
export interface MeantKey {
  readonly meant?: string;
  readonly fix: string;
}

/** A place in the file that accepts the misplaced value. */
interface Candidate {
  /** The path, with names and list positions of the original map where the two are the same. */
  readonly path: DocumentPath;
  /** Number of path parts that are the same as in the original map. */
  readonly shared: number;
  /** Whether the path has a list position that is not known. */
  readonly isOpen: boolean;
}

/**
 * Guesses the meaning of the unknown key at `path`. It tries the most certain guess first: a typo of one letter, a key
 * of another tool, a key that belongs elsewhere, a similar word. `raw` is the tree with the key.
 */
export function meantKey(path: DocumentPath, raw: unknown): MeantKey {
  const key = String(path.at(-1));
  const around = path.slice(0, -1);
  const known = keysAt(clusterFileSchema, around);
  const slip = known.find((candidate) => editDistance(key.toLowerCase(), candidate.toLowerCase()) <= 1);
  if (slip !== undefined) return { meant: slip, fix: `write ${slip}` };
  // The nearest key of this name would switch another add-on.
  if (key === 'enabled' && around[1] === 'addons' && around.length > 2)
    return { fix: 'remove it; an add-on is installed as long as it is in the file' };
  return meantElsewhere(key, around, raw) ?? alikeHere(key, around, known);
}

function alikeHere(key: string, around: DocumentPath, known: readonly string[]): MeantKey {
  const alike = suggest(key, known);
  if (alike !== undefined) return { meant: alike, fix: `write ${alike}` };
  const free = freeMapAt(clusterFileSchema, around);
  if (free !== undefined) return { meant: `${free}.${key}`, fix: `write it as ${formatPath([...around, free, key])}` };
  return { fix: `remove it; the keys here are ${known.join(', ')}` };
}

function meantElsewhere(key: string, around: DocumentPath, raw: unknown): MeantKey | undefined {
  const meaning = meaningOfKey(key, withoutPositions(around));
  const kinds =
    meaning === undefined ? [candidatesFor(key, around)] : meaning.to.map((end) => candidatesFor(end, around));
  const found = kinds.flatMap((candidates) => candidates.slice(0, 1));
  const free = found.find(
    ({ path, isOpen }) => isOpen || valueAt(raw, path) === undefined || meaning?.how !== undefined,
  );
  if (free !== undefined) return written(free, around, meaning?.how);
  if (meaning?.how !== undefined) return { fix: meaning.how };
  const [taken] = found;
  return taken && { fix: `remove it: ${formatPath(taken.path)} already has this setting` };
}

/** Places whose path ends with `end`. The place nearest to the original one is first. */
function candidatesFor(end: string, around: DocumentPath): readonly Candidate[] {
  return placesOfKey(clusterFileSchema, end.slice(end.lastIndexOf('.') + 1))
    .filter((place) => `.${withoutPositions(place)}`.endsWith(`.${end}`))
    .map((place) => candidateAt(place, around))
    .filter(({ path }) => !path.includes(ANY_NAME))
    .sort((a, b) => b.shared - a.shared);
}

function candidateAt(place: DocumentPath, around: DocumentPath): Candidate {
  const isShared = (part: string | number, index: number): boolean =>
    part === around[index] ||
    (part === ANY_NAME && typeof around[index] === 'string') ||
    (part === ANY_ITEM && typeof around[index] === 'number');
  const differs = place.findIndex((part, index) => !isShared(part, index));
  const shared = differs === -1 ? place.length : differs;
  return {
    path: [...around.slice(0, shared), ...place.slice(shared)],
    shared,
    isOpen: place.slice(shared).includes(ANY_ITEM),
  };
}

function withoutPositions(path: DocumentPath): string {
  return path.filter((part) => typeof part === 'string').join('.');
}

function written({ path, shared, isOpen }: Candidate, around: DocumentPath, how: string | undefined): MeantKey {
  const whole = isOpen ? formatPath(path).replace(`[${ANY_ITEM}]`, '[]') : formatPath(path);
  return {
    meant: shared === around.length ? formatPath(path.slice(shared)) : whole,
    fix: how ?? `write it as ${whole}`,
  };
}
