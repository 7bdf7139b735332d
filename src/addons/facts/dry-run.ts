import { gunzipSync, gzipSync } from 'node:zlib';
import { AppError } from '../../errors/app-error.ts';
import { below, itemsOf, textOf, type ApiObject } from '../../model/api-object.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { command } from '../../shell/quote.ts';
import { limitWord } from '../../shell/time-limit.ts';
import { sectionsOf, unreadable } from '../../facts/observe/sections.ts';
import { sectionScript, whyUnanswered } from '../../facts/section-script.ts';

export interface DryRunRequest {
  readonly path: string;
  readonly manager: string;
  readonly object: object;
  /** By default, a server-side apply. With `merge`, the object is a JSON merge patch. */
  readonly method?: 'merge' | 'create';
}

interface Rejection {
  readonly code: number;
  readonly message: string;
  /** One text for each field that fails the validation, such as `Invalid value: 0: must be positive`. */
  readonly causes: readonly string[];
}

/** The API server's answers for one object. */
export interface DryRun {
  /** Undefined if it does not exist. */
  readonly live: ApiObject | undefined;
  /** The object after the apply, or why the API server rejects that. */
  readonly result: { readonly object: ApiObject } | Rejection;
  /** Fields that other managers own and that the apply would change, with the API server's own paths. */
  readonly conflicts: readonly { readonly field: string; readonly manager: string }[];
}

const LARGEST_BYTES = 256 * 1024 * 1024;
const ANSWER_SECONDS = 40;
const NOT_FOUND = 404;

const APPLY = { method: undefined, verb: 'PATCH', type: 'apply-patch+yaml' };
/** The sections of the script. Like Helm's client-side apply, the last two drop unknown fields. */
const WRITES = [
  { ...APPLY, name: 'polite', query: 'fieldValidation=Strict&force=false' },
  { ...APPLY, name: 'forced', query: 'fieldValidation=Strict&force=true' },
  { method: 'merge', verb: 'PATCH', type: 'merge-patch+json', name: 'merge', query: 'fieldValidation=Ignore' },
  { method: 'create', verb: 'POST', type: 'json', name: 'create', query: 'fieldValidation=Ignore' },
];

type Methods = readonly Pick<DryRunRequest, 'method'>[];
const writesOf = (requests: Methods): typeof WRITES =>
  WRITES.filter((write) => requests.some(({ method }) => method === write.method));

/**
 * Reads each object, and applies it server-side as a dry run, without and with force.
 * Each section takes one connection for all objects. Helm's own dry run validates no objects.
 */
export function dryRunScript(requests: readonly DryRunRequest[]): string {
  const bodies = gzipSync(requests.map(({ object }) => `${JSON.stringify(object)}\n`).join('')).toString('base64');
  const all = (name: string, words: readonly string[]): { readonly name: string; readonly shell: string } => ({
    name,
    shell:
      'cd "$d" && ' +
      command(
        'api',
        '--max-time',
        limitWord(ANSWER_SECONDS),
        '--fail-early',
        '-w',
        String.raw`\n#%{http_code}\n`,
        ...words,
      ) +
      ` > ${name}.raw && gzip -1 < ${name}.raw | base64 -w0`,
  });
  const writes = writesOf(requests).map(({ name, verb, type, query, ...write }) => {
    const uploads = requests.flatMap(({ path, manager, method }, index) => {
      const target = method === 'create' ? path.slice(0, path.lastIndexOf('/')) : path;
      const url = urlOf(`${target}?dryRun=All&${query}&fieldManager=${manager}`);
      return method === write.method ? ['-T', `body${String(index).padStart(5, '0')}`, url] : [];
    });
    return all(name, ['-X', verb, '-H', `Content-Type: application/${type}`, '-H', 'Expect:', ...uploads]);
  });
  const reads = requests.map(({ path }) => urlOf(path));
  const before = `${API_ACCESS}\nprintf %s ${bodies} | base64 -d | gzip -d | split -l 1 -d -a 5 - "$d/body" || exit 1`;
  return sectionScript([all('live', reads), ...writes], before);
}

interface Answer {
  readonly code: number;
  readonly body: unknown;
}

/** Too many requests, unavailable, and a timeout. These say nothing about the object. */
const BUSY = new Set([429, 503, 504]);

/**
 * In the order of the requests. Throws `remote-failed` if an answer is missing,
 * or if the API server was too busy for one.
 */
export function parseDryRuns(answer: string, requests: Methods): readonly DryRun[] {
  const sections = sectionsOf(answer);
  const names = ['live', ...writesOf(requests).map(({ name }) => name)];
  const why = whyUnanswered(sections, names);
  if (why !== undefined) throw unreadable(`the dry run of the add-ons failed: ${why}`);
  const answers = new Map(names.map((name) => [name, answersIn(sections.get(name)).toReversed()]));
  const next = (name: string): Answer | undefined => answers.get(name)?.pop();
  return requests.map(({ method }) => {
    const [now, made] = [next('live'), next(method ?? 'forced')];
    const tried = method === undefined ? next('polite') : made;
    if (now === undefined || tried === undefined || made === undefined)
      throw unreadable('the dry run of the add-ons is not complete');
    const busy = [now, tried, made].find(({ code }) => BUSY.has(code));
    if (busy !== undefined)
      throw new AppError('remote-failed', `the API server could not check an object of an add-on: ${messageOf(busy)}`, {
        hint: 'run the command again',
        retry: 'safe',
      });
    if (!isObject(now.body) && now.code !== NOT_FOUND)
      throw unreadable(`an object of an add-on could not be read: ${messageOf(now)}`);
    return {
      live: isObject(now.body) ? now.body : undefined,
      result: isObject(made.body)
        ? { object: made.body }
        : {
            code: made.code,
            message: messageOf(made),
            causes: causesIn(made).map((cause) => textOf(below(cause, 'message'))),
          },
      conflicts: conflictsIn(tried),
    };
  });
}

function answersIn(packed = ''): readonly Answer[] {
  try {
    const text = gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: LARGEST_BYTES }).toString('utf8');
    return [...text.matchAll(/([^]*?)\n#(\d{3})\n/g)].map(([, body = '', code]) => ({
      code: Number(code),
      body: body.startsWith('{') ? (JSON.parse(body) as unknown) : undefined,
    }));
  } catch {
    throw unreadable('the dry run of the add-ons is not gzip with JSON');
  }
}

const isObject = (body: unknown): body is ApiObject =>
  below(body, 'kind') !== 'Status' && typeof below(body, 'metadata', 'name') === 'string';
const messageOf = ({ code, body }: Answer): string => textOf(below(body, 'message')) || `status ${code}`;

const causesIn = ({ body }: Answer): readonly unknown[] => itemsOf(below(body, 'details', 'causes'));

function conflictsIn(answer: Answer): DryRun['conflicts'] {
  return causesIn(answer)
    .filter((cause) => below(cause, 'reason') === 'FieldManagerConflict')
    .map((cause) => ({
      field: textOf(below(cause, 'field')),
      manager: /"([^"]*)"/.exec(textOf(below(cause, 'message')))?.[1] ?? 'another manager',
    }));
}
