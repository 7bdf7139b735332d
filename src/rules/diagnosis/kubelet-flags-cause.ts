import type { CauseRule } from './cause.ts';
import { findWords } from './text-cause.ts';

const UNKNOWN = /unknown (?:shorthand )?flag: '?(--?[\w-]+)/;
const INVALID = /invalid argument "([^"]*)" for "(?:-\w, )?(--[\w-]+)[^"]*" flag/;

export const kubeletFlagsCause: CauseRule = {
  code: 'kubelet-flags',
  meaning: 'the kubelet does not start because of a flag that it does not know, or of its value',
  remedy: 'remove the flag where it is set, then run the command again',
  explain: (evidence) => {
    const unknown = findWords(evidence, ['kubelet'], UNKNOWN);
    const invalid = findWords(evidence, ['kubelet'], INVALID);
    const flag = unknown?.words[1] ?? invalid?.words[2];
    if (flag === undefined) return undefined;
    const files = [
      ...new Set(evidence.facts.kubeletFlags.filter((source) => source.flag === flag).map(({ file }) => file)),
    ].join(', ');
    // Someone has removed the flag, but the log of the last minute still contains the error.
    if (files === '' && evidence.facts.kubeletFlags.length > 0) return undefined;
    const why = unknown === undefined ? `it does not accept this value of ${flag}` : `it has no flag ${flag}`;
    return {
      what: `the kubelet of ${evidence.node} does not start: ${why}${files === '' ? '' : `, which ${files} sets`}`,
      ...(files !== '' && { remedy: `on ${evidence.node}, remove ${flag} from ${files}, then run the command again` }),
      seen: [(unknown ?? invalid)?.line ?? ''],
    };
  },
};
