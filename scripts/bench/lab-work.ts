import { runProgram } from '../../src/process/run-program.ts';

const TOOL = 'bin/kubewright';

/** How often a measurement on a lab is repeated. */
export const ROUNDS = Number(process.env['KUBEWRIGHT_BENCH_ROUNDS'] ?? 3);

/** The plain scripts and kubewright must get the same files. */
export const SOURCE = ['--source', 'go'] as const;

/** Writes the figures so far, so that an interrupted measurement keeps its finished rounds. */
export type Store = (figures: object) => void;

export interface LabHost {
  readonly name: string;
  readonly address: string;
  readonly role: 'control-plane' | 'worker';
}

/** The machines of a lab, and the configuration of ssh with which a plain script reaches them by name. */
export async function labHosts(
  lab: string,
  directory: string,
): Promise<{ readonly hosts: readonly LabHost[]; readonly sshConfig: string }> {
  const listed = await runProgram(TOOL, ['lab', 'list', '--name', lab, '-o', 'json']);
  const { machines } = JSON.parse(listed.stdout) as {
    readonly machines: readonly { readonly name: string; readonly address: string }[];
  };
  const { stdout: file } = await runProgram(TOOL, ['lab', 'cluster-file', '--name', lab]);
  const setting = (name: string): string => new RegExp(`${name}: (\\S+)`).exec(file)?.[1] ?? '';
  const common =
    `Host *\n  User root\n  IdentityFile ${setting('identityFile')}\n` +
    `  UserKnownHostsFile ${setting('knownHostsFile')}\n` +
    '  StrictHostKeyChecking yes\n  BatchMode yes\n  LogLevel ERROR\n';
  return {
    hosts: machines.map(({ name, address }) => ({
      name,
      address,
      role: name.startsWith('cp-') ? 'control-plane' : 'worker',
    })),
    sshConfig:
      machines.map(({ name, address }) => `Host ${name}\n  HostName ${address}\n`).join('') +
      `${common}  ControlMaster auto\n  ControlPath ${directory}/%n\n  ControlPersist 60\n`,
  };
}
