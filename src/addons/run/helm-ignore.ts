import { basename } from 'node:path';

export const HELM_IGNORE = '.helmignore';
/** Helm adds it after the chart's own rules. */
const DEFAULT_RULE = 'templates/.?*';

/** The path is relative to the chart. */
type Matches = (path: string, isFolder: boolean) => boolean;

/**
 * Which files Helm leaves out of a chart with this `.helmignore`. With a rule that starts with `!`, Helm may leave out
 * more. Such a file then counts as a part of the chart, so that no change is ever missed.
 */
export function ignoredByHelm(text: string): Matches {
  const lines = [...text.split('\n'), DEFAULT_RULE].map((line) => line.trim());
  const rules = lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => ({ ignores: !line.startsWith('!'), matches: matcherOf(line.replace(/^!/, '')) }));
  return (path, isFolder) =>
    path !== HELM_IGNORE && rules.findLast(({ matches }) => matches(path, isFolder))?.ignores === true;
}

function matcherOf(rule: string): Matches {
  const glob = rule.replace(/\/$/, '');
  const parts = glob.replace(/^\//, '').match(/\\.|\[(?:\\.|[^\]\\])+\]|./gu) ?? [];
  return (path, isFolder) =>
    (isFolder || !rule.endsWith('/')) && matchesGlob(parts, Array.from(glob.includes('/') ? path : basename(path)));
}

/** Go's `filepath.Match`. A regular expression would take exponential time for many stars. */
function matchesGlob(parts: readonly string[], characters: readonly string[]): boolean {
  // For each length: whether the parts so far match that many characters.
  let matched = [true, ...characters.map(() => false)];
  for (const part of parts) {
    const next = [part === '*' && matched[0] === true];
    for (const [at, character] of characters.entries())
      next.push(
        part === '*'
          ? matched[at + 1] === true || (next[at] === true && character !== '/')
          : matched[at] === true && matchesOne(part, character),
      );
    if (!next.includes(true)) return false;
    matched = next;
  }
  return matched.at(-1) === true;
}

function matchesOne(part: string, character: string): boolean {
  if (part === '?') return character !== '/';
  if (!part.startsWith('[')) return character === part.replace(/^\\/, '');
  const isNegated = part.startsWith('[^');
  const ranges = [...part.slice(isNegated ? 2 : 1, -1).matchAll(/\\?(.)(?:-\\?(.))?/gu)];
  return ranges.some(([, low = '', high = low]) => low <= character && character <= high) !== isNegated;
}
