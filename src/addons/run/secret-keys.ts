import type { Fields } from './object-fields.ts';

const HIDDEN = '(hidden)';

/** `a.b[c]` has the steps `a`, `.b` and `[c]`. */
const stepsOf = (path: string): readonly string[] => path.match(/\[[^\]]*\]|\.?(?:\\\.|[^.[])+/g) ?? [];

/** The path up to a step, with a word in place of that step. */
function cutAt(steps: readonly string[], index: number, word: string): string {
  const last = steps[index]?.startsWith('[') === true ? `[${word}]` : `${index === 0 ? '' : '.'}${word}`;
  return `${steps.slice(0, index).join('')}${last}`;
}

/**
 * For the fields of an object that was rendered with two different secrets. A key that only one of them has may contain
 * the secret. Its path then becomes a wildcard, such as `data.*` or `env[*]`,
 * which also matches the keys of earlier secrets.
 */
export function withoutSecretKeys(paths: readonly string[], one: Fields, other: Fields): readonly string[] {
  const beginnings = (fields: Fields): ReadonlySet<string> =>
    new Set(
      [...fields.keys()].flatMap((path) =>
        stepsOf(path).map((_step, index, steps) => steps.slice(0, index + 1).join('')),
      ),
    );
  const both = [beginnings(one), beginnings(other)];
  const plain = paths.map((path) => {
    const steps = stepsOf(path);
    const index = steps.findIndex((_step, at) => both.some((known) => !known.has(steps.slice(0, at + 1).join(''))));
    return index === -1 ? path : cutAt(steps, index, '*');
  });
  return [...new Set(plain)];
}

/** The API server escapes no dots, and writes `[name="web"]` for `[web]`. */
const comparable = (path: string): string => path.replaceAll('\\.', '.').replaceAll(/\[name="([^"]*)"\]/g, '[$1]');

/** How a plan shows a path that one of the wildcards among `hidden` matches. Undefined for other paths. */
export function maskedPath(path: string, hidden: readonly string[]): string | undefined {
  const matches = (each: string): boolean =>
    /(^|\.)\*$|\[\*\]$/.test(each) && comparable(path).startsWith(comparable(each.slice(0, each.lastIndexOf('*'))));
  return hidden.find(matches)?.replace(/\*(\]?)$/, `${HIDDEN}$1`);
}

/** For a path whose keys may all be secret. */
export function firstStepOnly(path: string): string {
  const steps = stepsOf(path);
  return steps.length < 2 ? path : cutAt(steps, 1, HIDDEN);
}
