import { AppError } from '../../errors/app-error.ts';
import { below, itemsOf, textOf, type ApiObject } from '../../model/api-object.ts';
import { unreadable } from '../../facts/observe/sections.ts';
import type { ApiCall, ApiReply } from '../../shell/api-call.ts';
import { jsonOf } from './api-answer.ts';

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

const NOT_FOUND = 404;

/**
 * Reads the object, and applies it server-side as a dry run, without and with force. Helm's own dry run validates no
 * objects. Like Helm's client-side apply, the other methods drop unknown fields.
 */
export function callsFor({ path, manager, object: body, method }: DryRunRequest): readonly ApiCall[] {
  const write = (to: string, query: string, verb: 'POST' | 'PATCH', type: string): ApiCall => ({
    path: `${to}?${query}&fieldManager=${manager}`,
    dryRun: { method: verb, type, body },
  });
  if (method === 'merge') return [{ path }, write(path, 'fieldValidation=Ignore', 'PATCH', 'merge-patch+json')];
  if (method === 'create')
    return [{ path }, write(path.slice(0, path.lastIndexOf('/')), 'fieldValidation=Ignore', 'POST', 'json')];
  const apply = (force: boolean): ApiCall =>
    write(path, `fieldValidation=Strict&force=${force}`, 'PATCH', 'apply-patch+yaml');
  return [{ path }, apply(false), apply(true)];
}

interface Answer {
  readonly code: number;
  readonly body: unknown;
}

/** Too many requests, unavailable, and a timeout. These say nothing about the object. */
const BUSY = new Set([429, 503, 504]);

/** Reads the replies to `callsFor`. Throws `remote-failed` if one is missing, or if the API server was too busy. */
export function parseDryRun(replies: readonly ApiReply[]): DryRun {
  const unanswered = replies.find(({ status }) => status === 0);
  const [now, tried, made = tried] = replies.map(({ status, text }): Answer => ({ code: status, body: jsonOf(text) }));
  if (unanswered !== undefined || now === undefined || tried === undefined || made === undefined)
    throw unreadable(`the dry run of the add-ons failed: ${unanswered?.text ?? 'it is not complete'}`);
  const busy = [now, tried, made].find(({ code }) => BUSY.has(code));
  if (busy !== undefined)
    throw new AppError('remote-failed', `the API server could not check an object of an add-on: ${messageOf(busy)}`, {
      hint: 'run the command again',
      retry: 'safe',
    });
  if (!isObject(now.body) && now.code !== NOT_FOUND)
    throw unreadable(`an object of an add-on could not be read: ${messageOf(now)}`);
  const causes = causesIn(made).map((cause) => textOf(below(cause, 'message')));
  return {
    live: isObject(now.body) ? now.body : undefined,
    result: isObject(made.body) ? { object: made.body } : { code: made.code, message: messageOf(made), causes },
    conflicts: conflictsIn(tried),
  };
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
