import { OWN_MODULES, OWN_SYSCTLS } from '../../../facts/machine/system-files.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import { systemOf, type NodeContext } from '../../../model/cluster.ts';
import { coversSysctl, isSysctlPattern, overridesOf, sysctlsUnder } from '../../../model/kernel-settings.ts';
import { sysctlValue, systemOn, type NodeSystem } from '../../../model/node-system.ts';
import { goal, means } from '../../board/step-types.ts';
import { below } from '../../changes/changed-key.ts';
import { traitsOf, type Planning } from '../../planning/planning.ts';
import { textOn } from '../file-of-node.ts';
import type { Actions } from '../step-rollback.ts';
import { linesFile } from '../system-actions.ts';
import type { NodeSetting } from './node-setting.ts';

const systemFor = (planning: Planning, context: NodeContext): NodeSystem =>
  systemOn(systemOf(context.node), traitsOf(planning, context)?.platform ?? { container: 'none' });

const moduleProbes = (system: NodeSystem): readonly ProbeRequest[] =>
  system.modules.map((name) => ({ probe: 'module', name }));

export const modules: NodeSetting = {
  keys: { 'os.modules': 'later' },
  effect: 'loads new modules at once, and removed ones stay until a reboot',
  actions: { system: moduleActions },
  wanted: (planning, context) => ({ 'os.modules': systemFor(planning, context).modules }),
  found: (planning, context) => ({ 'os.modules': textOn(planning, context, OWN_MODULES).match(/^\w+$/gm) ?? [] }),
  check: {
    probes: moduleProbes,
    differences: (system, { platform }) =>
      systemOn(system, platform).modules.flatMap((name) =>
        platform.kernelModules.includes(name) ? [] : `kernel module ${name} is not loaded`,
      ),
  },
};

export const sysctls: NodeSetting = {
  keys: { 'os.sysctls': 'applied' },
  effect: 'changes the kernel at once',
  actions: { system: sysctlActions },
  wanted: (planning, context) => below('os.sysctls', systemFor(planning, context).sysctls),
  found(planning, context) {
    const lines = [...textOn(planning, context, OWN_SYSCTLS).matchAll(/^([\w./*-]+) = (.*)$/gm)];
    return Object.fromEntries(lines.map(([, name, value]) => [`os.sysctls.${name}`, value]));
  },
  check: {
    probes: (system) => Object.keys(system.sysctls).map((name) => ({ probe: 'sysctl', name })),
    differences(system, host) {
      const all = systemOn(system, host.platform).sysctls;
      return Object.entries(all).flatMap(([entry, wanted]) =>
        sysctlsUnder(entry, overridesOf(entry, all), host.sysctls).flatMap((name) => {
          const found = sysctlValue(host.sysctls[name] ?? 'missing');
          return found === wanted ? [] : `${name} is ${found}, not ${wanted}`;
        }),
      );
    },
  },
};

/** The file for the next boot comes last, so it contains only what the kernel has accepted. */
function moduleActions(planning: Planning, context: NodeContext): Actions {
  const system = systemFor(planning, context);
  planning.board.look(...moduleProbes(system));
  const loads = system.modules.map((name) => goal({ kind: 'module', name }));
  return [...loads, ...linesFile(planning, context, OWN_MODULES, system.modules)];
}

function sysctlActions(planning: Planning, context: NodeContext): Actions {
  const wanted = systemFor(planning, context).sysctls;
  const settings = Object.entries(wanted);
  const lines = settings.map(([name, value]) => `${name} = ${value}`);
  const earlier = textOn(planning, context, OWN_SYSCTLS).match(/^[a-z][\w-]*(?:[./][\w*-]+)+(?= = )/gm) ?? [];
  const stillSet = (gone: string): readonly string[] =>
    Object.keys(wanted).filter((name) => isSysctlPattern(name) || coversSysctl(gone, name));
  return [
    ...earlier
      .filter((name) => !Object.hasOwn(wanted, name))
      .map((name) => means({ kind: 'sysctl-restored', name, ...exceptFor(stillSet(name)) })),
    ...settings.map(([name, value]) => goal({ kind: 'sysctl', name, value, ...exceptFor(overridesOf(name, wanted)) })),
    ...linesFile(planning, context, OWN_SYSCTLS, lines),
  ];
}

const exceptFor = (except: readonly string[]): { readonly except?: readonly string[] } =>
  except.length === 0 ? {} : { except };
