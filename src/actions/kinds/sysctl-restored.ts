import { sysctlPath } from '../../model/node-system.ts';
import { eachSetting } from '../../shell/each-setting.ts';
import { LEDGER } from '../../shell/remote-paths.ts';
import type { MeansKind } from '../kind.ts';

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
  details: () => ({}),
  probes: () => [],
  // A setting exists only while its module is loaded.
  script: ({ name, except = [] }) => ({
    shell: eachSetting(sysctlPath(name), except.map(sysctlPath), RESTORE),
    inputs: [],
  }),
};
