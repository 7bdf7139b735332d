import { modulesKey, sysctlKey } from '../../facts/keys.ts';
import { command, quote } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { sysctlPath, sysctlValue } from '../../model/node-system.ts';

/** A loaded kernel module. A file in `modules-load.d` loads it again at boot. */
export interface ModuleAction {
  readonly kind: 'module';
  readonly name: string;
}

export const moduleKind: Kind<ModuleAction> = {
  words: ({ name }) => `load kernel module ${name}`,
  details: ({ name }) => ({ command: command('modprobe', name) }),
  probes: () => [],
  progress: ({ name }, reading) => {
    const fact = reading.read(modulesKey);
    if (fact.state !== 'known') return 'unknown';
    return fact.value.includes(name) ? 'done' : 'absent';
  },
  script: ({ name }) => ({
    shell: `${command('kw_ledger', name, 'module')}\n${command('modprobe', name)}`,
    inputs: [],
  }),
  predict: ({ name }, view) =>
    withHost(view, ({ platform }) => ({
      platform: { ...platform, kernelModules: [...new Set([...platform.kernelModules, name])].sort() },
    })),
};

/** The current value of a kernel setting. A file in `sysctl.d` sets it again at boot. */
export interface SysctlAction {
  readonly kind: 'sysctl';
  readonly name: string;
  readonly value: string;
}

export const sysctlKind: Kind<SysctlAction> = {
  words: ({ name, value }) => `set ${name} = ${value}`,
  details: ({ name, value }) => ({ command: command('sysctl', '-w', `${name}=${value}`) }),
  probes: ({ name }) => [{ probe: 'sysctl', name }],
  progress: ({ name, value }, reading) => {
    const fact = reading.read(sysctlKey(name));
    if (fact.state !== 'known') return 'unknown';
    return fact.value !== undefined && sysctlValue(fact.value) === sysctlValue(value) ? 'done' : 'absent';
  },
  script: ({ name, value }) => ({
    shell:
      `${command('kw_ledger', sysctlPath(name), 'sysctl')}\n` +
      `printf '%s\\n' ${quote(value)} > ${quote(sysctlPath(name))}`,
    inputs: [],
  }),
  predict: ({ name, value }, view) => withHost(view, ({ sysctls }) => ({ sysctls: { ...sysctls, [name]: value } })),
};
