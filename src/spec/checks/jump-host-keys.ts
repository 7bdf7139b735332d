import { shown } from '../shown-value.ts';
import type { Check } from './check.ts';

/** A key under a mistyped name would protect nothing. */
export const checkJumpHostKeys: Check = ({ spec }) => {
  const jumps = [spec, ...(spec?.nodes ?? [])].flatMap((owner) => owner?.ssh?.jump?.split(',') ?? []);
  const names = new Set(jumps.map((hop) => hop.slice(hop.indexOf('@') + 1)));
  const unused = Object.keys(spec?.ssh?.jumpHostKeys ?? {}).filter((name) => !names.has(name));
  return unused.map((name) => ({
    code: 'ssh-jump-unused',
    path: ['spec', 'ssh', 'jumpHostKeys', name],
    at: 'key',
    message: `no node has the jump host ${shown(name)}`,
  }));
};
