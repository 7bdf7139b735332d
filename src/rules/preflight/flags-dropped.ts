import type { Verdict } from '../rule.ts';
import type { ManualFlagFact } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';

const KEYS = '--encryption-provider-config';
const isOfKeys = ({ word }: ManualFlagFact): boolean => word.startsWith(KEYS);

export const flagsDropped = definePreflightRule({
  code: 'flags-dropped',
  severity: 'warning',
  grades:
    `${KEYS} is an error, also without an upgrade: ` +
    'without its file, an API server cannot read the Secrets that it has encrypted',
  title: 'the upgrade drops flags that are not in the cluster file',
  why: 'somebody wrote them into the manifest of a static pod. kubeadm writes the manifest again without them',
  fix: 'write the flags into the cluster file and apply that first, or continue without them',
  judge: ({ upgrade, manualFlags = [] }) => {
    const nodes = [...new Set(manualFlags.map(({ node }) => node))];
    return nodes.flatMap((node): readonly Verdict[] => {
      const own = manualFlags.filter((flag) => flag.node === node);
      const [keys, others] = [own.filter(isOfKeys), upgrade === undefined ? [] : own.filter((flag) => !isOfKeys(flag))];
      return [
        ...(keys.length === 0
          ? []
          : [
              {
                ...({
                  node,
                  evidence: keys.map(wordsOf),
                  severity: 'error',
                  title: 'an API server encrypts Secrets with keys that are not in the cluster file',
                } as const),
                fix:
                  'decrypt the Secrets first: on every control plane, put identity first in the file ' +
                  'that the flag names, restart the API servers, write all Secrets again, and remove the flag',
              },
            ]),
        ...(others.length === 0 ? [] : [{ node, evidence: others.map(wordsOf) }]),
      ];
    });
  },
});

const wordsOf = ({ program, word }: ManualFlagFact): string => `${program} ${word}`;
