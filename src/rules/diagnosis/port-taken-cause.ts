import type { CauseRule } from './cause.ts';
import { findWords } from './text-cause.ts';

/** Messages of kubeadm's own check, of Go programs and of HAProxy. */
const TAKEN = /Port (\d+) is in use|:(\d+): bind: address already in use|Address already in use\).*?:(\d+)\]/;

export const portTakenCause: CauseRule = {
  code: 'port-taken',
  meaning: 'another process listens on a port that the node needs',
  remedy: 'stop what listens there and keep it from starting again, then run the command again',
  explain: (evidence) => {
    const found = findWords(evidence, ['output', 'kubelet', 'containers'], TAKEN);
    if (found === undefined) return undefined;
    const port = Number(found.words.slice(1).find((group) => group !== undefined));
    const listener = evidence.facts.listeners.find((each) => each.port === port && each.protocol === 'tcp');
    if (listener === undefined) return { what: `port ${port} of ${evidence.node} was taken by another process` };
    const { process, unit } = listener;
    const isService = unit.endsWith('.service');
    return {
      what:
        `port ${port} of ${evidence.node} is taken by ${process === '' ? 'another process' : process}` +
        (unit === '' ? '' : ` (${unit})`),
      ...(isService && {
        remedy: `on ${evidence.node}, run systemctl disable --now ${unit}, then run the command again`,
      }),
    };
  },
};
