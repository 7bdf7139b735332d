import { sysctlPath } from '../../model/node-system.ts';
import { command, quote } from '../../shell/quote.ts';
import { LEDGER } from '../../shell/remote-paths.ts';
import type { MeansKind } from '../kind.ts';

/** Gives a kernel setting the value that it had before kubewright changed it. Only the ledger knows that value. */
export interface SysctlRestoredAction {
  readonly kind: 'sysctl-restored';
  readonly name: string;
}

export const sysctlRestoredKind: MeansKind<SysctlRestoredAction> = {
  words: ({ name }) => `give ${name} its earlier value back`,
  details: () => ({}),
  probes: () => [],
  script: ({ name }) => ({
    shell: [
      `setting=${quote(sysctlPath(name))}`,
      `was=$(${command('grep', '-aF', '-m', '1', `{"path":"${sysctlPath(name)}","what":"sysctl",`, LEDGER)} | ` +
        `sed -n 's/.*"existed":true,"backup":"","was":"\\(.*\\)","run":.*/=\\1/p' | sed 's/\\\\\\(.\\)/\\1/g')`,
      // The setting exists only while its module is loaded.
      `[ -z "$was" ] || [ ! -e "$setting" ] || printf '%s\\n' "\${was#=}" > "$setting"`,
    ].join('\n'),
    inputs: [],
  }),
};
