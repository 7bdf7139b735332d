import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const moduleBlocked = defineMachineRule({
  code: 'module-blocked',
  severity: 'error',
  grades: "in a container it is a notice: the kernel and its modules are the host's",
  title: 'kernel modules that containers need are blocked',
  why:
    'the kernel does not load them, now or after the next restart. ' +
    'Then containers do not start, or services are unreachable',
  fix: 'remove the lines',
  judgeMachine: ({ host: { platform }, preflight: { leftovers } }) => {
    const lines = leftovers.modprobeLines.filter(
      ({ line }) => /^blacklist\s/.test(line) || /\/(true|false|null)\b/.test(line),
    );
    return complainOf(
      lines.map(({ path, line }) => `${path}: ${line}`),
      {
        fix: `remove the lines from ${[...new Set(lines.map(({ path }) => path))].join(', ')}`,
        ...(platform.container !== 'none' && { severity: 'notice' as const }),
      },
    );
  },
});
