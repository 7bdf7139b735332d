import type { SettingLine } from '../../facts/preflight/leftover-facts.ts';
import { complainOf } from '../rule.ts';
import { defineMachineRule } from './preflight-rule.ts';

/** Files are read in the order of their names, from all directories: the last value counts (sysctl.d(5)). */
const OWN_NAME = '90-kubewright.conf';

export const sysctlOverridden = defineMachineRule({
  code: 'sysctl-overridden',
  severity: 'warning',
  title: "a file in sysctl.d overrides kubewright's kernel settings",
  why: 'the cluster works until the next restart of the node. Then the kernel no longer forwards the packets of pods',
  fix: 'remove the lines',
  judgeMachine: ({ preflight: { leftovers } }) => {
    const last = new Map(leftovers.sysctlLines.filter(isAfterOwn).map((each) => [keyOf(each), each] as const));
    const off = [...last.values()].filter(({ line }) => /=\s*0\s*$/.test(line));
    return complainOf(
      off.map(({ path, line }) => `${path}: ${line}`),
      {
        fix:
          `remove ${off.length === 1 ? 'the line' : 'the lines'} from ` +
          [...new Set(off.map(({ path }) => path))].join(', '),
      },
    );
  },
});

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const isAfterOwn = ({ path }: SettingLine): boolean => nameOf(path) > OWN_NAME;
const keyOf = ({ line }: SettingLine): string =>
  (line.split('=')[0] ?? '').replaceAll('/', '.').replace(/^-/, '').trim();
