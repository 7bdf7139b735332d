import type { FileFact } from '../../facts/host-facts.ts';
import { fileKey } from '../../facts/keys.ts';
import { labelledKey, selinuxKey, swapKey } from '../../facts/machine/machine-keys.ts';
import { NOT_IN_CONTAINER, PROGRAMS_DIR, recordState, SELINUX_MODULE } from '../../shell/machine-shell.ts';
import { command, quote } from '../../shell/quote.ts';
import { LEDGER } from '../../shell/remote-paths.ts';
import { setMode } from '../../shell/set-mode.ts';
import { doneUnless, type Kind, type MeansKind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';

/**
 * Records in the ledger what a data folder contains before its program first starts.
 * If it was absent or empty, `reset` empties it.
 */
export interface DataFolderAction {
  readonly kind: 'data-folder';
  readonly path: string;
  /** For a folder in use: patterns for the names of the program's entries. With any other, nothing is recorded. */
  readonly only?: readonly string[];
}

const otherEntries = (path: string, names: readonly string[]): string =>
  command('find', `${path}/`, '-mindepth', '1', '-maxdepth', '1', ...names.flatMap((name) => ['!', '-name', name]));

export const dataFolderKind: MeansKind<DataFolderAction> = {
  words: ({ path }) => `record the data folder ${path} in the ledger`,
  details: () => ({}),
  script: ({ path, only }) => ({
    shell: [
      ...(only === undefined ? [] : [`[ -z "$(${otherEntries(path, only)})" ] || exit 0`]),
      'kw_ground; kw_whole_lines',
      command('kw_mkdir', path.slice(0, path.lastIndexOf('/'))),
      command('kw_json', path),
      `kw_has "{\\"path\\":\\"$json\\"," || { kw_tree_line ${quote(path)} >> ${LEDGER}; sync -d ${LEDGER}; }`,
    ].join('\n'),
  }),
};

/** The mode of a file or directory that another program writes. If the path is a link, kubewright changes nothing. */
export interface ModeAction {
  readonly kind: 'mode';
  readonly path: string;
  /** Octal, without a leading zero. */
  readonly mode: string;
}

function withMode(file: FileFact | undefined, { path, mode: wanted }: ModeAction): FileFact {
  if (file?.type === 'link') return file;
  return file === undefined || file.type === 'absent'
    ? { type: 'later', after: path, mode: wanted }
    : { ...file, mode: wanted };
}

export const modeKind: Kind<ModeAction> = {
  words: (action) => `set the mode of ${action.path} to ${action.mode}`,
  details: (action) => ({ command: command('chmod', action.mode, action.path) }),
  probes: ({ path }) => [{ probe: 'file', path, text: false }],
  progress: (action, reading) => {
    const fact = reading.read(fileKey(action.path));
    if (fact.state !== 'known') return 'unknown';
    const { value } = fact;
    return value.type === 'link' || ('mode' in value && value.mode === action.mode) ? 'done' : 'absent';
  },
  script: (action) => ({ shell: setMode(action.path, action.mode) }),
  predict: (action, view) =>
    withFile(
      view,
      action.path,
      withMode(view.host.state === 'known' ? view.host.value.files[action.path] : undefined, action),
    ),
};

/**
 * `labelled`: the policy has the module from kubewright's file, and the programs have its label.
 * `permissive`: the mode until the next boot.
 */
export interface SelinuxAction {
  readonly kind: 'selinux';
  readonly want: 'labelled' | 'permissive';
}

const COMMANDS = {
  labelled: `${command('semodule', '-i', SELINUX_MODULE)}\n${command('restorecon', '-iR', PROGRAMS_DIR)}`,
  permissive: command('setenforce', '0'),
} as const;

export const selinuxKind: Kind<SelinuxAction> = {
  words: ({ want }) =>
    want === 'labelled'
      ? 'install the SELinux module kubewright, and label the programs'
      : 'set SELinux to permissive mode',
  details: ({ want }) => ({ command: COMMANDS[want] }),
  probes: () => [{ probe: 'machine' }],
  progress: ({ want }, reading) => {
    const fact = want === 'labelled' ? reading.read(labelledKey) : reading.read(selinuxKey);
    if (fact.state !== 'known') return 'unknown';
    return fact.value === false || fact.value === 'enforcing' ? 'absent' : 'done';
  },
  script: ({ want }) => ({
    shell: [NOT_IN_CONTAINER, recordState(want === 'labelled' ? 'semodule' : 'enforce'), COMMANDS[want]].join('\n'),
  }),
  predict: ({ want }, view) =>
    withHost(view, ({ machine }) =>
      machine === undefined
        ? {}
        : { machine: want === 'labelled' ? { ...machine, isLabelled: true } : { ...machine, selinux: 'permissive' } },
    ),
};

/** No swap is in use. A unit turns it off again at boot. */
export interface SwapOffAction {
  readonly kind: 'swap-off';
}

const SWAP_OFF = 'swapoff -a';

export const swapOffKind: Kind<SwapOffAction> = {
  words: () => 'turn swap off',
  details: () => ({ command: SWAP_OFF }),
  progress: (_action, reading) => doneUnless(reading.read(swapKey)),
  script: () => ({ shell: [NOT_IN_CONTAINER, recordState('swap'), SWAP_OFF].join('\n') }),
  predict: (_action, view) => withHost(view, ({ platform }) => ({ platform: { ...platform, isSwapOn: false } })),
};
