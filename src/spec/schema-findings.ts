import * as z from 'zod';
import { isFields } from '../util/fields.ts';
import { formatPath, valueAt, type DocumentPath } from './document-path.ts';
import { meaningOfKey, meaningOfValue } from './key-meanings.ts';
import { isProblemCode, problemCodes } from './problem-codes.ts';
import type { SpecFinding } from './problem.ts';
import { ANY_ITEM, ANY_NAME, freeMapAt, keysAt, placesOfKey, schemaAt } from './schema-walk.ts';
import { clusterFileSchema } from './schema.ts';
import { shown } from './shown-value.ts';
import { editDistance, suggest } from './suggest.ts';

const SHOWN_KEYS = 3;
const SHORT_WORD = 5;

const TYPE_WORDS: Readonly<Record<string, string>> = {
  object: 'a map',
  record: 'a map',
  array: 'a list',
  string: 'text',
  boolean: 'true or false',
  number: 'a number',
  int: 'a whole number',
};

/** Keys that have another form in the objects of Kubernetes, or that look like a switch. */
const FORMS: ReadonlyMap<string, string> = new Map([
  ['backup', ' like { everyHours: 6 }. With 0, the cluster takes no snapshots'],
  ['env', ' like { NAME: VALUE }'],
  ['taints', '. A taint is like key=value:NoSchedule'],
]);

/** All issues of the schema. If the schema rejects a key, it does not check the value below it, so this does. */
export function issuesOf(refused: z.ZodError | undefined, raw: unknown): readonly z.core.$ZodIssue[] {
  return (refused?.issues ?? []).flatMap((issue) =>
    issue.code === 'invalid_key' ? [issue, ...issuesBelow(issue, raw)] : [issue],
  );
}

function issuesBelow({ path }: z.core.$ZodIssue, raw: unknown): readonly z.core.$ZodIssue[] {
  const at = path.map((part) => (typeof part === 'symbol' ? String(part) : part));
  const schema = schemaAt(clusterFileSchema, at);
  const judged = schema && z.safeParse(schema, valueAt(raw, at));
  return (judged?.error?.issues ?? []).map((issue) => ({ ...issue, path: [...at, ...issue.path] }));
}

/** Turns issues of the schema into findings. `raw` is the tree that the schema checked. */
export function schemaFindings(issues: readonly z.core.$ZodIssue[], raw: unknown): readonly SpecFinding[] {
  const mistyped = new Set(issues.flatMap(({ code, path }) => (code === 'invalid_type' ? [JSON.stringify(path)] : [])));
  // The schema also applies the length of a list to a text in its place.
  const isConsequence = ({ code, path }: z.core.$ZodIssue): boolean =>
    (code === 'too_big' || code === 'too_small') && mistyped.has(JSON.stringify(path));
  return issues.flatMap((issue) => (isConsequence(issue) ? [] : issueFindings(issue, raw)));
}

function issueFindings(issue: z.core.$ZodIssue, raw: unknown): readonly SpecFinding[] {
  const path = issue.path.map((part) => (typeof part === 'symbol' ? String(part) : part));
  const value = valueAt(raw, path);
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknownKey([...path, key], raw));
  if (issue.code === 'invalid_key')
    return [formFinding(issue.issues[0]?.message ?? '', path, String(path.at(-1)), 'key')];
  if (isProblemCode(issue.message)) return [formFinding(issue.message, path, value, 'value')];
  if (value === undefined) return [missingKey(path, issue)];
  if (issue.code === 'invalid_value') return [notAllowed(path, value, issue.values.map(String))];
  const choices = issue.code === 'invalid_union' ? choiceFindings(issue, path, raw) : [];
  if (choices.length > 0) return choices;
  return [wrongType(path, value, issue.code === 'invalid_type' ? issue.expected : issue.code)];
}

/** For a key that takes a list of names, or one of some values. None for other unions. */
function choiceFindings(
  { errors }: z.core.$ZodIssueInvalidUnion,
  path: DocumentPath,
  raw: unknown,
): readonly SpecFinding[] {
  const refused = errors.flat().filter(({ code }) => code === 'invalid_value');
  const ofItems = refused
    .filter((issue) => issue.path.length > 0)
    .flatMap((issue) => issueFindings({ ...issue, path: [...path, ...issue.path] }, raw));
  if (ofItems.length > 0 || refused.length === 0) return ofItems;
  return [
    {
      code: 'value-not-allowed',
      path,
      message: `${lastKey(path)} ${shown(valueAt(raw, path))} is not a list of names`,
      fix: 'write names in brackets, such as [NAME]. docs/cluster-file.md lists them',
    },
  ];
}

function unknownKey(path: DocumentPath, raw: unknown): SpecFinding {
  const key = String(path.at(-1));
  const { meant, fix } = meantKey(path, raw);
  return {
    code: 'key-unknown',
    path,
    at: 'key',
    message: `unknown key ${shown(key)}${meant === undefined ? '' : `: did you mean ${meant}?`}`,
    fix,
  };
}

function missingKey(path: DocumentPath, issue: z.core.$ZodIssue): SpecFinding {
  return {
    code: 'key-missing',
    path,
    at: 'key',
    message: `${formatPath(path)} is missing`,
    fix: howToWrite(lastKey(path), issue),
  };
}

function howToWrite(key: string, issue: z.core.$ZodIssue): string {
  if (issue.code === 'invalid_value')
    return (
      `write ${key}: ` +
      (issue.values.length === 1 ? String(issue.values[0]) : `with one of ${issue.values.map(String).join(', ')}`)
    );
  const wanted = issue.code === 'invalid_type' ? TYPE_WORDS[issue.expected] : undefined;
  return wanted === undefined
    ? problemCodes['key-missing'].fix
    : `write ${key}, ${wanted}. For a complete example, run kubewright init --out -`;
}

function formFinding(code: string, path: DocumentPath, value: unknown, at: 'key' | 'value'): SpecFinding {
  const known = isProblemCode(code) ? code : 'type-wrong';
  const { says, meaning, fix } = problemCodes[known];
  const read = typeof value === 'object' && value !== null ? `is ${shown(value)}, which` : shown(value);
  return {
    code: known,
    path,
    at,
    message: says === undefined ? meaning : `${lastKey(path, at)} ${read} ${says}`,
    fix: ownFix(known, path, value) ?? fix,
  };
}

/** For values in the form that kubeadm takes. */
function ownFix(code: string, path: DocumentPath, value: unknown): string | undefined {
  if (typeof value !== 'string') return undefined;
  if (code === 'version-invalid' && /^v\d/.test(value)) return `write ${value.slice(1)}`;
  const isIPv6 = code === 'range-invalid' && path[1] === 'network' && value.includes('::');
  return isIPv6 ? `write one IPv4 CIDR here, and the IPv6 CIDR as spec.network.ipv6.${lastKey(path)}` : undefined;
}

function notAllowed(path: DocumentPath, value: unknown, allowed: readonly string[]): SpecFinding {
  const meant = typeof value === 'string' ? suggest(value, allowed) : undefined;
  const known = typeof value === 'string' ? meaningOfValue(lastKey(path), value) : undefined;
  const fix =
    known ?? (allowed.length === 1 ? `write ${allowed[0]}` : `write ${meant ?? `one of ${allowed.join(', ')}`}`);
  return {
    code: 'value-not-allowed',
    path,
    message: `${lastKey(path)} ${shown(value)} is not ${allowed.join(' or ')}`,
    fix,
  };
}

function wrongType(path: DocumentPath, value: unknown, expected: string): SpecFinding {
  const isScalar = typeof value === 'number' || typeof value === 'boolean' || value === null;
  if (expected === 'string' && isScalar) return stringNeeded(path, value);
  const wanted = TYPE_WORDS[expected] ?? 'a value or a list of values';
  // A file with only one text is not a cluster file. It may be a token, so the message does not repeat it.
  const read = path.length === 0 && !Array.isArray(value) ? `one ${typeof value}` : shown(value);
  const subject = typeof path.at(-1) === 'number' ? `an item of ${lastKey(path)}` : lastKey(path);
  const keys = expected === 'object' ? keysAt(clusterFileSchema, path).slice(0, SHOWN_KEYS) : [];
  const like = FORMS.get(lastKey(path)) ?? (keys.length === 0 ? '' : ` with keys such as ${keys.join(', ')}`);
  const fix = `write ${wanted}${like}`;
  return { code: 'type-wrong', path, message: `${subject} is ${read}, not ${wanted}`, fix };
}

function stringNeeded(path: DocumentPath, value: number | boolean | null): SpecFinding {
  const read = value === null ? 'has no value' : `is the ${typeof value} ${String(value)}, not text`;
  const ofProgram = path[1] === 'kubernetes' ? problemCodes['version-invalid'].fix : 'write major.minor.patch';
  const ofVersion = path[1] === 'addons' ? problemCodes['chart-version-invalid'].fix : ofProgram;
  const fix =
    lastKey(path) === 'version' ? ofVersion : value === null ? 'write the value' : problemCodes['string-needed'].fix;
  return {
    code: 'string-needed',
    path,
    message: `${lastKey(path)} ${read}`,
    fix,
    ...(value === null && { why: 'this key needs a value' }),
  };
}

function lastKey(path: DocumentPath, at: 'key' | 'value' = 'value'): string {
  const part = (at === 'key' ? path.slice(0, -1) : path).findLast((step) => typeof step === 'string');
  return part ?? 'the file';
}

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
function meantKey(path: DocumentPath, raw: unknown): MeantKey {
  const key = String(path.at(-1));
  const around = path.slice(0, -1);
  const known = keysAt(clusterFileSchema, around);
  const slip = known.find((candidate) => editDistance(key.toLowerCase(), candidate.toLowerCase()) <= 1);
  if (slip !== undefined) return { meant: slip, fix: `write ${slip}` };
  // The nearest key of this name would switch another add-on.
  if (key === 'enabled' && around[1] === 'addons' && around.length > 2)
    return { fix: 'remove it; an add-on is installed as long as it is in the file' };
  return meantElsewhere(key, around, raw) ?? alikeHere(key, around, raw);
}

function alikeHere(key: string, around: DocumentPath, raw: unknown): MeantKey {
  const known = keysAt(clusterFileSchema, around);
  const alike = known.find((candidate) => isTypo(key.toLowerCase(), candidate.toLowerCase()));
  if (alike !== undefined) return { meant: alike, fix: `write ${alike}` };
  const free = freeMapAt(clusterFileSchema, around);
  const isFlagWithMap = free === 'extraArgs' && isFields(valueAt(raw, [...around, key]));
  if (free !== undefined && !isFlagWithMap)
    return { meant: `${free}.${key}`, fix: `write it as ${formatPath([...around, free, key])}` };
  return { fix: `remove it; the keys here are ${known.join(', ')}` };
}

/** Two other letters turn a short word into another one, such as `zone` into `role`. */
function isTypo(written: string, known: string): boolean {
  const sorted = (word: string): string => [...word].toSorted().join('');
  return editDistance(written, known) <= 2 && (known.length > SHORT_WORD || sorted(written) === sorted(known));
}

function meantElsewhere(key: string, around: DocumentPath, raw: unknown): MeantKey | undefined {
  const meaning = meaningOfKey(key, withoutPositions(around));
  const found =
    meaning === undefined
      ? onlyNearest(candidatesFor(key, around).filter((each) => keepsMeaning(each, around)))
      : meaning.to.flatMap((end) =>
          candidatesFor(end, around)
            .filter((each) => meaning.isLocal === true || fitsMeaning(key, each, around))
            .slice(0, 1),
        );
  const free = found.find(
    ({ path, isOpen }) => isOpen || valueAt(raw, path) === undefined || meaning?.how !== undefined,
  );
  if (free !== undefined) return written(free, around, meaning?.how);
  if (meaning?.how !== undefined && meaning.to.length === 0) return { fix: meaning.how };
  const [taken] = found;
  return taken && { fix: `remove it: ${formatPath(taken.path)} already has this setting` };
}

/** These only sort settings. Any other section stands for a component or an entry, and its keys are its own. */
const GROUPS = /^(spec|metadata|kubernetes|network|endpoint|ssh|machines|os|proxy|distribution|rollout|drain|addons)$/;
/** The places that say to which nodes a setting applies. */
const SCOPES = /^spec\.(nodes|pools\.[^.]+|controlPlane)$/;

const isGroup = (part: string | number): boolean => GROUPS.test(String(part));

/** The sections that a move of the key leaves and enters. */
function moveOf({ path, shared }: Candidate, around: DocumentPath) {
  return { left: around.slice(shared).filter((part) => part !== 'spec'), entered: path.slice(shared, -1) };
}

/** From a node, a pool or the control planes to a section of the whole cluster. */
const widens = ({ path }: Candidate, around: DocumentPath): boolean =>
  SCOPES.test(withoutPositions(around)) && path.length === 2 && path[0] === 'spec';

/** Whether a key of the same name there is the same setting. `resources` of CoreDNS are not those of the API server. */
function keepsMeaning(candidate: Candidate, around: DocumentPath): boolean {
  const { left, entered } = moveOf(candidate, around);
  if (left.length === 0)
    return entered.every((part) => isGroup(part) || /^(controlPlane|credentials)$/.test(`${part}`));
  return entered.length === 0 && (left.every(isGroup) || widens(candidate, around));
}

/** The same for a key of another tool. Only one of several words, such as `dnsDomain`, names its section itself. */
function fitsMeaning(key: string, candidate: Candidate, around: DocumentPath): boolean {
  const { left, entered } = moveOf(candidate, around);
  if (left.length === 0 || widens(candidate, around)) return true;
  return left.every(isGroup) && (entered.length === 0 || /.[A-Z_-]/.test(key));
}

/** None if two places are equally near. */
function onlyNearest([first, second]: readonly Candidate[]): readonly Candidate[] {
  return first === undefined || first.shared === second?.shared ? [] : [first];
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

function written(candidate: Candidate, around: DocumentPath, how: string | undefined): MeantKey {
  const { path, shared, isOpen } = candidate;
  const whole = isOpen ? formatPath(path).replace(`[${ANY_ITEM}]`, '[]') : formatPath(path);
  return {
    meant: shared === around.length ? formatPath(path.slice(shared)) : whole,
    fix: how ?? `write it as ${whole}${widens(candidate, around) ? ', if it may apply to the whole cluster' : ''}`,
  };
}
