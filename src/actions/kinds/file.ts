import { shownText } from '../../facts/machine/credentials.ts';
import { fileKey, platformKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import type { Reading } from '../../plan/fact.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import type { Content } from '../../plan/plan.ts';
import { command, quote, type Word } from '../../shell/quote.ts';
import { doneIf, inputWords, inputsOf, type Kind, type Progress } from '../kind.ts';
import { withFile } from '../predict.ts';
import { ADMISSION_CONFIG } from '../../shell/remote-paths.ts';

/** The state of the path as the plan saw it. If the host has something else, the action fails as drifted. */
export type FileWas =
  | { readonly absent: true }
  | { readonly link: string }
  | { readonly sha256: string; readonly text?: string }
  | HiddenWas;

/**
 * For a file that may hold a secret. The plan contains neither its text nor its digest, because a short secret can be
 * guessed from the digest. kubewright keeps no copy. `isAsWanted`: before the plan was made, the file was equal to the
 * content with its slots resolved. For content without slots, the facts decide.
 */
export interface HiddenWas {
  readonly hidden: true;
  readonly isAsWanted: boolean;
}

/** A regular file with this content, mode and owner, written in one step by rename. */
export interface FileAction {
  readonly kind: 'file';
  readonly path: string;
  readonly mode: string;
  readonly owner: string;
  readonly content: Content;
  readonly was: FileWas;
  /** The old file may hold other software's credentials, so its text stays on the host. */
  readonly isPrivate?: true;
  /** The text of an earlier version at another path. Plans show the difference to it. */
  readonly replaces?: string;
  /** A package of the same step may bring a file at this path, which is then no drift. */
  readonly followsPackages?: true;
  /** A regular file at the path keeps these. `mode` and `owner` then say what the plan saw, or apply to a new file. */
  readonly keeps?: readonly ('mode' | 'owner')[];
}

/**
 * The action for a file. `now` is what was observed at the path. A link is replaced and its target stays unchanged,
 * because systemd masks a unit with a link to `/dev/null`.
 * A directory counts as absent, and the script on the host rejects it.
 */
export function fileAction(wanted: Omit<FileAction, 'kind' | 'was'>, now: FileFact | undefined): FileAction {
  return { kind: 'file', ...wanted, was: wasOf(now) };
}

function wasOf(now: FileFact | undefined): FileWas {
  if (now?.type === 'file') return { sha256: now.sha256, ...(now.text !== undefined && { text: now.text }) };
  return now?.type === 'link' ? { link: now.target } : { absent: true };
}

/** The argument for `kw_expect`. */
function expectedOf(was: Exclude<FileWas, HiddenWas>): string {
  if ('link' in was) return `link ${was.link}`;
  return 'absent' in was ? 'absent' : was.sha256;
}

export function textDigest(content: Content): string | undefined {
  const inputs = inputsOf(content);
  const [only] = inputs;
  return inputs.length === 1 && only !== undefined && 'text' in only ? only.text : undefined;
}

/** Reads only a yes or no, because kubewright stores all facts that it reads with the plan. */
const isWrittenKey = ({ path, mode, owner, content }: FileAction) =>
  platformKey(`whether ${path} is as wanted`, ({ files }) => {
    const fact = files[path];
    if (fact?.type === 'later') return true;
    return fact?.type === 'file' && fact.sha256 === textDigest(content) && fact.mode === mode && fact.owner === owner;
  });

function hiddenProgress(action: FileAction, { isAsWanted }: HiddenWas, reading: Reading<View>): Progress {
  return doneIf(reading.read(isWrittenKey(action)), (value) => isAsWanted || value);
}

/** Numbers, because the owner of a file may have no name on the machine. */
function wordOf(action: FileAction, field: 'mode' | 'owner', format: string): Word {
  if (action.keeps?.includes(field) !== true) return action[field];
  const [path, planned] = [quote(action.path), quote(action[field])];
  return {
    shell: `"$(if [ -f ${path} ] && [ ! -L ${path} ]; then stat -c ${format} ${path}; else echo ${planned}; fi)"`,
  };
}

export const fileKind: Kind<FileAction> = {
  words: ({ path, was }) => `write ${path}${'link' in was ? ` in place of the link to ${was.link}` : ''}`,
  effects: {
    overwrites: ({ path, content, was, replaces }) => [
      { path, content, before: ('text' in was ? was.text : undefined) ?? replaces },
    ],
    cures: ({ path }) => (path === ADMISSION_CONFIG ? ['plugin'] : []),
  },
  details: ({ path, mode, owner, content, was, replaces }) => ({
    file: {
      path,
      mode,
      owner,
      content,
      ...(replaces !== undefined && { before: replaces }),
      ...('text' in was && was.text !== undefined && { before: shownText(was.text) }),
    },
    ...(textDigest(content) === undefined && { knownAfter: 'holds values that exist only during the run' }),
  }),
  probes: ({ path, isPrivate, was }) => [{ probe: 'file', path, text: isPrivate !== true && !('hidden' in was) }],
  progress: (action, reading) => {
    const { path, mode, owner, content, was } = action;
    if ('hidden' in was) return hiddenProgress(action, was, reading);
    const fact = reading.read(fileKey(path));
    if (fact.state !== 'known') return 'unknown';
    const digest = textDigest(content);
    const { value } = fact;
    if (digest === undefined && value.type === 'later') return 'done';
    return value.type === 'file' && value.sha256 === digest && value.mode === mode && value.owner === owner
      ? 'done'
      : 'absent';
  },
  script: (action) => {
    const { path, content, was, followsPackages } = action;
    const [mode, owner] = [wordOf(action, 'mode', '%a'), wordOf(action, 'owner', '%u:%g')];
    const gathered = `cat ${inputWords(content)} > "$KW_IN/new"`;
    const shell =
      'hidden' in was
        ? [`(umask 077; ${gathered})`, command('kw_put_secret', path, mode, owner)]
        : [
            followsPackages === true ? ':' : command('kw_expect', path, expectedOf(was)),
            gathered,
            command('kw_put', path, mode, owner),
          ];
    return { shell: shell.join('\n'), inputs: inputsOf(content) };
  },
  predict: ({ path, mode, owner, content }, view) => {
    const digest = textDigest(content);
    return withFile(
      view,
      path,
      digest === undefined
        ? { type: 'later', after: quote(path) }
        : { type: 'file', sha256: digest, sizeBytes: 0, mode, owner },
    );
  },
};
