import type { FileFact } from '../../facts/host-facts.ts';
import { fileKey } from '../../facts/keys.ts';
import { command } from '../../shell/quote.ts';
import { setMode } from '../../shell/set-mode.ts';
import type { Kind } from '../kind.ts';
import { withFile } from '../predict.ts';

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
  effects: 'none',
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
