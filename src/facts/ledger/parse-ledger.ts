import { linesOf } from '../observe/sections.ts';
import {
  NO_LEDGER,
  formOf,
  isLedgerSubject,
  wasFilled,
  type LedgerClaim,
  type LedgerFacts,
  type LedgerItem,
  type LedgerSubject,
} from './ledger-facts.ts';
import { isSecretCopy } from './secret-copies.ts';

interface Line {
  readonly path: string;
  readonly what: LedgerSubject;
  readonly sha256: string;
  readonly existed: boolean;
  readonly backup: string;
  readonly was: string;
}

type AnyLine = Partial<Omit<Line, 'what'>> & { readonly what?: string };

/** A power failure can cut the last line. The change that it describes was never made, so the line is skipped. */
function parseLine(text: string): AnyLine | undefined {
  try {
    return JSON.parse(text) as AnyLine;
  } catch {
    return undefined;
  }
}

/** Lines of early versions do not contain the earlier state. */
function changeOf(line: AnyLine): readonly Line[] {
  return typeof line.path === 'string' && isLedgerSubject(line.what) ? [{ was: '', ...line } as Line] : [];
}

/** The last line of this kind counts, because the machine may have belonged to another cluster before. */
function claimIn(lines: readonly AnyLine[]): LedgerClaim | undefined {
  const last = lines.findLast(({ what }) => what === 'cluster');
  return last?.path === undefined ? undefined : { cluster: last.path, authority: last.sha256 ?? '' };
}

/**
 * Reads the answer of `LEDGER_STATE`. The first line of a path has its earlier state. All lines have what was written.
 */
export function parseLedger(answer: string): LedgerFacts {
  const lines = linesOf(answer);
  const end = lines.indexOf('##');
  if (end === -1) return NO_LEDGER;
  const marked = (mark: string): readonly string[] =>
    wordsOf(lines.find((line) => line.startsWith(`##${mark} `)) ?? '').slice(1);
  const now = new Map(lines.slice(end + 1).flatMap((line) => nowOf(line)));
  const byPath = new Map<string, Line[]>();
  const written = lines.slice(0, end).flatMap((text) => parseLine(text) ?? []);
  for (const line of written.flatMap(changeOf)) byPath.set(line.path, [...(byPath.get(line.path) ?? []), line]);
  const claim = claimIn(written);
  const uploads = Number(marked('uploads')[0] ?? 0);
  const copies = lines.flatMap((line) => /^##copy (.*)$/.exec(line)?.[1] ?? []).filter(isSecretCopy);
  const items = [...byPath.values()].flatMap((entries) => itemOf(entries, now));
  return {
    items: items.map((item) => (isMadeInside(item, items) ? { ...item, existed: false, backup: '', was: '' } : item)),
    containers: Number(marked('containers')[0] ?? 0),
    others: marked('others'),
    ...(claim !== undefined && { claim }),
    ...(uploads > 0 && { uploads }),
    ...(copies.length > 0 && { copies }),
  };
}

const wordsOf = (text: string): readonly string[] => text.split(' ').filter((word) => word !== '');

/**
 * If a directory was absent or empty at first, everything in it was made later.
 * That includes files that existed when kubewright first changed them.
 */
function isMadeInside({ path, what }: LedgerItem, items: readonly LedgerItem[]): boolean {
  return (
    what !== 'tree' &&
    items.some((tree) => tree.what === 'tree' && !wasFilled(tree) && path.startsWith(`${tree.path}/`))
  );
}

function nowOf(line: string): readonly (readonly [string, readonly [now: string, digest: string]])[] {
  const [path = '', state] = line.split('\t');
  if (state === undefined) return [];
  const cut = state.lastIndexOf('|');
  return [[path, [state.slice(0, cut).trim(), state.slice(cut + 1)]]];
}

function itemOf(
  entries: readonly Line[],
  now: ReadonlyMap<string, readonly [now: string, digest: string]>,
): readonly LedgerItem[] {
  const [first] = entries;
  const state = first && now.get(first.path);
  if (first === undefined || state === undefined) return [];
  const { path, existed, backup, was } = first;
  // The node seals the digest of a file as soon as one line calls it a secret.
  const what = first.what === 'file' && entries.some((line) => line.what === 'secret') ? 'secret' : first.what;
  const written = entries.map(({ sha256 }) => sha256).filter((digest) => digest !== '');
  return [
    {
      path,
      what,
      existed,
      backup,
      was: was.trim(),
      written,
      now: formOf(first) === 'names' ? minus(state[0], was) : state[0],
      digest: state[1],
    },
  ];
}

/** The names in `now` that were not there before. */
function minus(now: string, was: string): string {
  const before = new Set(was.split(' '));
  return wordsOf(now)
    .filter((name) => !before.has(name))
    .join(' ');
}
