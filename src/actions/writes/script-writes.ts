import { applyOf, workloadRef, type ApiWrite } from '../../facts/writes/api-write.ts';
import { below, refOf, type ApiObject } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { shellOf } from '../edits/edit-shell.ts';
import { writesOf } from '../edits/edit-writes.ts';
import type { Edit } from '../edits/edit.ts';
import type { ScriptWrite, WriteContext } from '../effects.ts';
import { literal, named, type Body, type Targets } from './write-parts.ts';

/** Not exported, so that no kind can pair a command with a dry run of its own. */
const made = (command: string, dryRuns: ScriptWrite['dryRuns']): ScriptWrite => ({ command, dryRuns }) as ScriptWrite;

const on = ({ scope = [], words }: Targets, verb: readonly string[], ...more: readonly Word[]): string =>
  kubectl(...scope, ...verb, ...words, ...more);

const patchesOf = ({ tried }: Targets, body: unknown): readonly ApiWrite[] =>
  tried.map((target) => ({ verb: 'patch', ...target, body }));

export const edited = (edits: readonly Edit[], awaitsWebhooks = false): ScriptWrite =>
  made(shellOf(edits, awaitsWebhooks), (context) => writesOf(edits, context));

export const deletion = (targets: Targets, ...flags: readonly Word[]): ScriptWrite =>
  made(on(targets, ['delete'], ...flags), () => targets.tried.map((target) => ({ verb: 'delete', ...target })));

/** The dry run has no `options`. With a body, the API server would ignore `dryRun` in the URL. */
export const deletionAt = (path: string, object: ObjectRef, options: object): ScriptWrite =>
  made(`${literal(options).printer} | ${kubectl('delete', '--raw', path, '-f', '-')}`, () => [
    { verb: 'delete', object, path },
  ]);

export const creation = ({ printer, tried }: Body, ...flags: readonly string[]): ScriptWrite =>
  made(`${printer} | ${kubectl('create', ...flags, '-f', '-')}`, (context) =>
    (tried(context) as readonly ApiObject[]).map((body) => ({ verb: 'create', object: refOf(body), body })),
  );

export const applyCommand = (manager = 'kubewright'): string =>
  kubectl('apply', '--server-side', '--force-conflicts', `--field-manager=${manager}`, '-f', '-');

/**
 * For its validation, kubectl would fetch the OpenAPI schema of each group, which takes a new API server seconds.
 * The server rejects unknown fields of a server-side apply anyway.
 */
export const serverSideApply = ({ printer, tried }: Body, manager?: string): ScriptWrite =>
  made(`${printer} | ${applyCommand(manager)} --validate=false`, (context) =>
    (tried(context) as readonly ApiObject[]).map((body) => ({
      ...applyOf(body),
      ...(manager !== undefined && { manager }),
    })),
  );

/** The command has two lines, unless the body is `literal`. So `set -e` sees a failure of the printer. */
export function patch(targets: Targets, type: 'strategic' | 'merge' | 'json', body: Body): ScriptWrite {
  const { printer, json, tried } = body;
  const start = on(targets, ['patch'], `--type=${type}`);
  const command =
    json === undefined
      ? `${printer} > "$KW_IN/patch"\n${start} --patch-file "$KW_IN/patch"`
      : `${start} -p ${quote(json)}`;
  return made(command, (context) => {
    const [value = {}] = tried(context);
    // A test may be about the result of an earlier step, which a dry run does not see.
    return patchesOf(targets, Array.isArray(value) ? value.filter((step) => below(step, 'op') !== 'test') : value);
  });
}

/** Null removes it. The node computes `end`, and appends it to the value. */
export function annotation(targets: Targets, key: string, value: string | null, end = ''): ScriptWrite {
  const word = value === null ? `${key}-` : { shell: `${quote(`${key}=${value}`)}${end}` };
  return made(on(targets, ['annotate', '--overwrite'], word), () =>
    patchesOf(targets, { metadata: { annotations: { [key]: value } } }),
  );
}

export function newImage(workload: string, name: string, image: string): ScriptWrite {
  const targets = named(workloadRef(workload));
  return made(on(targets, ['set', 'image'], `${name}=${image}`), () =>
    patchesOf(targets, { spec: { template: { spec: { containers: [{ name, image }] } } } }),
  );
}

/** Only the node knows the containers, so the dry run is an empty patch. */
export function variableRemoval(workload: string, variables: readonly string[]): ScriptWrite {
  const targets = named(workloadRef(workload));
  return made(on(targets, ['set', 'env'], ...variables.map((name) => `${name}-`)), () => patchesOf(targets, {}));
}

/** Creates the namespace if it is missing, and sets the labels. */
export function ensuredNamespace(name: string, labels: Readonly<Record<string, string>>): ScriptWrite {
  const exists = `${kubectl('get', 'namespace', name)} > /dev/null 2>&1`;
  const words = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const bare = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
  // Another control plane may create it at the same time.
  const create = `${exists} || ${kubectl('create', 'namespace', name)} > /dev/null || ${exists}`;
  const created: ApiWrite = { verb: 'create', object: refOf(bare), body: bare, isIfMissing: true };
  if (words.length === 0) return made(create, () => [created]);
  // A patch would not reach admission while the namespace is missing.
  return made(`${create}\n${kubectl('label', '--overwrite', 'namespace', name, ...words)} > /dev/null`, () => [
    created,
    applyOf({ ...bare, metadata: { name, labels } }),
  ]);
}

/** What another program sends because of the script. Only `other-senders.ts` uses it. */
export const sentBy = (sender: NonNullable<ScriptWrite['sender']>, dryRuns: ScriptWrite['dryRuns']): ScriptWrite => ({
  ...made('', dryRuns),
  sender,
});

export const triedAs = (marks: Pick<ApiWrite, 'isRough' | 'isIfMissing'>, write: ScriptWrite): ScriptWrite => ({
  ...write,
  dryRuns: (context) => write.dryRuns(context).map((each) => ({ ...each, ...marks })),
});

/** For a write that the script sends only in some states of the cluster. */
export const triedIf = (isSent: (context: WriteContext) => boolean, write: ScriptWrite): ScriptWrite => ({
  ...write,
  dryRuns: (context) => (isSent(context) ? write.dryRuns(context) : []),
});

export const untried = (
  _why:
    | 'the action goes on without it'
    | 'it undoes a failed action'
    | 'it replaces the value of an earlier write'
    | 'its objects do not exist yet',
  write: ScriptWrite,
): ScriptWrite => triedIf(() => false, write);
