import { settingOf } from '../../../facts/machine/components.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { componentOn, type Machine } from './evidence/machine.ts';

const KEYS = [
  ['kube-apiserver', 'service-account-signing-key-file'],
  ['kube-controller-manager', 'service-account-private-key-file'],
] as const;

export const serviceAccountKeyDiffers = defineAuditRule({
  code: 'service-account-key-differs',
  severity: 'error',
  title: 'control planes sign the tokens of pods with different keys',
  why: 'an API server rejects tokens that another one issued, so pods lose the API at random',
  fix:
    'if kubewright certs rotate-sa-key was interrupted, run it again. Otherwise put the same sa.key ' +
    'and sa.pub on every control plane, and restart API servers and controller managers one after another',
  judge: (view) => {
    const keys = view.controlPlanes.flatMap((machine) => keysOf(machine));
    return complainOf(
      new Set(keys.map(({ digest }) => digest)).size < 2
        ? []
        : keys.map(
            ({ machine, words, digest }) => `${machine}: ${words} belongs to public key sha256:${digest.slice(0, 16)}`,
          ),
    );
  },
});

function keysOf(
  machine: Machine,
): readonly { readonly machine: string; readonly words: string; readonly digest: string }[] {
  return KEYS.flatMap(([component, flag]) => {
    const path = settingOf(componentOn(machine, component), flag)?.value;
    const fact = path === undefined ? undefined : machine.facts?.publicKeys[path];
    return path === undefined || fact?.state !== 'known'
      ? []
      : [{ machine: machine.name, words: `${component} --${flag}=${path}`, digest: fact.value }];
  });
}
