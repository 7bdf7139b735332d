import { systemOf } from '../../../model/cluster.ts';
import { goal } from '../../board/step-types.ts';
import { differenceOf } from '../../changes/changed-key.ts';
import type { NodeSetting } from './node-setting.ts';

/** They may bring kernel modules, so they come before those. */
export const packages: NodeSetting = {
  keys: { 'os.packages': 'later' },
  effect: 'installs the missing packages',
  actions: {
    packages(_planning, { node }, { family }) {
      const names = systemOf(node).packages;
      return names.length === 0 ? [] : [goal({ kind: 'packages', manager: family.packageManager, names, keepOff: [] })];
    },
  },
  revealed({ node, facts }) {
    const names = systemOf(node).packages;
    const installed = names.filter((name) => facts.packages[name] !== undefined);
    return differenceOf('os.packages', installed, names);
  },
  check: {
    probes: (system) => system.packages.map((name) => ({ probe: 'package', name })),
    differences: (system, host) =>
      system.packages.flatMap((name) => (host.packages[name] === undefined ? `package ${name} is not installed` : [])),
  },
};
