import { dirname, isAbsolute, relative } from 'node:path';
import type { AskedMachines, NewClusterFile } from '../../app/files/init-cluster-file.ts';
import { AppError } from '../../errors/app-error.ts';
import { quote } from '../../shell/quote.ts';
import type { CliContext } from '../context.ts';
import type { HostKeysFlag, SudoFlags } from '../flags/login-flags.ts';
import { sudoPasswordFor } from '../run/sudo-password.ts';
import { progressOn, say } from '../terminal.ts';

export interface InitFlags extends HostKeysFlag, SudoFlags {
  readonly name: string;
  readonly controlPlane?: readonly string[];
  readonly worker?: readonly string[];
  readonly user: string;
  readonly identityFile?: string;
  readonly kubernetes?: string;
  readonly jump?: string;
  readonly nodeCidr?: string;
  readonly podCidr?: string;
  readonly serviceCidr?: string;
  readonly out: string;
  readonly force?: boolean;
}

const STANDARD_OUTPUT = '-';

export async function init(
  this: CliContext,
  { name, controlPlane = [], worker = [], podCidr, serviceCidr, out, force = false, ...rest }: InitFlags,
): Promise<void> {
  const { newClusterFile, writeClusterFile, newestRelease } = await this.verbs.init();
  const named = rest.kubernetes;
  const { version, why } =
    named === undefined ? await newestRelease({ signal: this.interruption.signal }) : { version: named };
  if (why !== undefined)
    say(this.terminal, `the file gets Kubernetes ${version}: ${why}. To see others, run kubewright versions`);
  const request = {
    ...rest,
    kubernetesVersion: version,
    name,
    controlPlanes: controlPlane,
    workers: worker,
    podCIDR: podCidr,
    serviceCIDR: serviceCidr,
  };
  const draft = newClusterFile(request);
  if (rest.nodeCidr !== undefined && draft.toAsk.length === 0)
    throw new AppError('usage', '--node-cidr has no effect, because no machine is asked for its address', {
      hint: 'remove it, or write @HOST for the machines to ask',
    });
  const asked = draft.toAsk.length === 0 ? undefined : await askMachines(this, draft, rest);
  const identityFile = asSeenFrom(out, rest.identityFile);
  const { text, warnings, isExample } = newClusterFile({ ...request, identityFile }, asked);
  if (out === STANDARD_OUTPUT) this.terminal.stdout.write(text);
  else await writeClusterFile(out, text, { force });
  for (const warning of warnings) say(this.terminal, warning);
  const plan = `kubewright plan${out === 'cluster.yaml' ? '' : ` -f ${quote(out)}`}`;
  if (out !== STANDARD_OUTPUT)
    say(this.terminal, `wrote ${out}; next: ${isExample ? `write your machines into it, then run ${plan}` : plan}`);
}

/** A path in a cluster file starts at the folder of that file. */
function asSeenFrom(file: string, path: string | undefined): string | undefined {
  const folder = dirname(file);
  return !path || folder === '.' || isAbsolute(path) || path.startsWith('~/') ? path : relative(folder, path);
}

async function askMachines(
  context: CliContext,
  { toAsk }: NewClusterFile,
  flags: Pick<InitFlags, 'user' | 'nodeCidr'> & HostKeysFlag & SudoFlags,
): Promise<AskedMachines> {
  const { askAddresses } = await context.verbs.addresses();
  const accepting = flags.acceptHostKeys === true && ({ acceptsKeys: 'unknown' } as const);
  const targets = toAsk.map((target) => ({ ...target, ...accepting }));
  return askAddresses(targets, {
    network: flags.nodeCidr,
    sudoPassword: await sudoPasswordFor(() => [flags.user], flags, context),
    signal: context.interruption.signal,
    onProgress: progressOn(context.terminal),
  });
}
