/** Minimum number of consecutive names that are written as a range. */
const LEAST_IN_RANGE = 3;

interface Numbered {
  readonly name: string;
  readonly stem: string;
  /** Undefined if the name does not end with a number, or if that number starts with 0. */
  readonly number: number | undefined;
}

function numbered(name: string): Numbered {
  const [, stem = name, digits] = /^(.*?\D)(0|[1-9]\d{0,8})$/.exec(name) ?? [];
  return { name, stem, number: digits === undefined ? undefined : Number(digits) };
}

/** Names of nodes for a sentence: `cp-1, cp-2, w-1 to w-9`. Each name appears once, sorted by number. */
export function nameRanges(names: readonly string[]): string {
  const sorted = [...new Set(names)]
    .map(numbered)
    .sort((a, b) => compare(a.stem, b.stem) || (a.number ?? -1) - (b.number ?? -1));
  const runs: Numbered[][] = [];
  for (const each of sorted) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    const follows = last?.number !== undefined && last.stem === each.stem && each.number === last.number + 1;
    if (run !== undefined && follows) run.push(each);
    else runs.push([each]);
  }
  return runs
    .flatMap((run) =>
      run.length < LEAST_IN_RANGE
        ? run.map(({ name }) => name)
        : [`${run[0]?.name ?? ''} to ${run.at(-1)?.name ?? ''}`],
    )
    .join(', ');
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
