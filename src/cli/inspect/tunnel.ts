import { once } from 'node:events';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { exitWith, type CliContext } from '../context.ts';
import { fileWords, type FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { withFleet } from '../run/with-fleet.ts';
import { say } from '../terminal.ts';

export interface TunnelFlags extends FileFlag, SudoFlags {
  readonly port?: number;
}

export async function tunnel(
  this: CliContext,
  { file, port, ...sudo }: TunnelFlags,
  ...command: string[]
): Promise<void> {
  if (command[0] === '') throw new AppError('usage', 'the command after -- is empty');
  const { signal } = this.interruption;
  const { openApiTunnel, runWithKubeconfig } = await this.verbs.tunnel();
  await withFleet(this, { file, sudo, onlyLooks: true }, async ({ loaded: { cluster }, fleet }) => {
    const hasCommand = command.length > 0;
    const onFailure = (line: string): void => say(this.terminal, line);
    using open = await openApiTunnel({ cluster, fleet, signal, onFailure, port: port ?? (hasCommand ? 0 : undefined) });
    if (hasCommand) return exitWith(this, await runWithKubeconfig(command, open.kubeconfig, this.interruption));
    const flags = `${fileWords(file)} --tunnel${port === undefined ? '' : ` --port ${port}`}`;
    say(this.terminal, `the API of ${cluster.wide.name} answers at ${open.kubeconfig.through}. Ctrl-C ends the tunnel`);
    say(this.terminal, `for a kubeconfig, run: kubewright kubeconfig${flags} --merge`);
    if (!signal.aborted) await once(signal, 'abort');
    exitWith(this, exitCodes.interrupted);
  });
}
