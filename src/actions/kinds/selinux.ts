import { labelledKey, selinuxKey } from '../../facts/machine/machine-keys.ts';
import { NOT_IN_CONTAINER, PROGRAMS_DIR, recordState, SELINUX_MODULE } from '../../shell/machine-shell.ts';
import { command } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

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
  effects: 'none',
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
