import { modulesKey, platformKey, sysctlKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import { isSysctlPattern, sysctlsUnder } from '../../model/kernel-settings.ts';
import { sysctlPath, sysctlValue } from '../../model/node-system.ts';
import type { Reading } from '../../plan/fact.ts';
import { eachSetting } from '../../shell/each-setting.ts';
import { command, quote } from '../../shell/quote.ts';
import { LEDGER } from '../../shell/remote-paths.ts';
import { doneIf, type Kind, type MeansKind, type Progress } from '../kind.ts';
import { withHost } from '../predict.ts';

/** A loaded kernel module. A file in `modules-load.d` loads it again at boot. */
export interface ModuleAction {
  readonly kind: 'module';
  readonly name: string;
}

export const moduleKind: Kind<ModuleAction> = {
  words: ({ name }) => `load kernel module ${name}`,
  effects: 'none',
  details: ({ name }) => ({ command: command('modprobe', name) }),
  progress: ({ name }, reading) => doneIf(reading.read(modulesKey), (value) => value.includes(name)),
  script: ({ name }) => ({
    shell: `${command('kw_ledger', name, 'module')}\n${command('modprobe', name)}`,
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
  /** For a name with `*`: names and patterns that it leaves alone. */
  readonly except?: readonly string[];
}

/** Only a yes or no, because the interfaces of pods come and go. */
function patternProgress({ name, value, except = [] }: SysctlAction, reading: Reading<View>): Progress {
  return doneIf(
    reading.read(
      platformKey(`all of ${name} are ${value}`, ({ sysctls }) =>
        sysctlsUnder(name, except, sysctls).every((each) => sysctlValue(sysctls[each] ?? '') === sysctlValue(value)),
      ),
    ),
  );
}

/** All are recorded first, because the kernel copies the value of `default` to other interfaces. */
function patternShell({ name, value, except = [] }: SysctlAction): string {
  const bodies = ['kw_ledger "$setting" sysctl', `printf '%s\\n' ${quote(value)} > "$setting" || [ ! -e "$setting" ]`];
  const [path, skipped] = [sysctlPath(name), except.map(sysctlPath)];
  // An interface whose own value was written no longer follows `default`.
  const pinned = skipped.map((other) =>
    eachSetting(other, [], `now=$(cat "$setting") && printf '%s\\n' "$now" > "$setting" || :`),
  );
  return [...pinned, ...bodies.map((body) => eachSetting(path, skipped, body))].join('\n');
}

/** The shell reports a rejected value only as an error of input or output. */
const REJECTED = 'the kernel does not accept this setting. If it is in os.sysctls, correct it there';

export const sysctlKind: Kind<SysctlAction> = {
  words: ({ name, value }) => `set ${name} = ${value}`,
  effects: 'none',
  details: ({ name, value }) => ({ command: command('sysctl', '-w', `${name}=${value}`) }),
  probes: ({ name }) => [{ probe: 'sysctl', name }],
  progress: (action, reading) => {
    const { name, value } = action;
    if (isSysctlPattern(name)) return patternProgress(action, reading);
    return doneIf(reading.read(sysctlKey(name)), (now) => now !== undefined && sysctlValue(now) === sysctlValue(value));
  },
  script: (action) => {
    const path = sysctlPath(action.name);
    const plain = `${command('kw_ledger', path, 'sysctl')}
printf '%s\\n' ${quote(action.value)} > ${quote(path)} || { echo ${quote(REJECTED)}; exit 1; }`;
    return { shell: isSysctlPattern(action.name) ? patternShell(action) : plain };
  },
  predict: ({ name, value, except = [] }, view) =>
    withHost(view, ({ sysctls }) => {
      const changed = sysctlsUnder(name, except, sysctls).map((each) => [each, value] as const);
      return { sysctls: { ...sysctls, ...Object.fromEntries(changed) } };
    }),
};

/** Gives a kernel setting the value that it had before kubewright changed it. Only the ledger knows that value. */
export interface SysctlRestoredAction {
  readonly kind: 'sysctl-restored';
  readonly name: string;
  /** Names and patterns that the cluster file still sets. */
  readonly except?: readonly string[];
}

const RESTORE =
  `was=$(grep -aF -m 1 '{"path":"'"$setting"'","what":"sysctl",' ${LEDGER} | ` +
  `sed -n 's/.*"existed":true,"backup":"","was":"\\(.*\\)","run":.*/=\\1/p' | sed 's/\\\\\\(.\\)/\\1/g'); ` +
  `[ -z "$was" ] || printf '%s\\n' "\${was#=}" > "$setting"`;

export const sysctlRestoredKind: MeansKind<SysctlRestoredAction> = {
  words: ({ name }) => `give ${name} its earlier value back`,
  effects: 'none',
  details: () => ({}),
  // A setting exists only while its module is loaded.
  script: ({ name, except = [] }) => ({
    shell: eachSetting(sysctlPath(name), except.map(sysctlPath), RESTORE),
  }),
};
