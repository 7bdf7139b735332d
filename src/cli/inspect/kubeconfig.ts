import { fromWorkstation, throughTunnel, type TriedWay } from '../../app/kubeconfigs/from-workstation.ts';
import type { IssuedKubeconfig } from '../../app/kubeconfigs/kubeconfig.ts';
import { loginOf, type LoginFlags } from '../../app/kubeconfigs/login-flags.ts';
import { AppError } from '../../errors/app-error.ts';
import type { CliContext } from '../context.ts';
import { fileWords, type FileFlag } from '../flags/flags.ts';
import type { SudoFlags } from '../flags/login-flags.ts';
import { withFleet } from '../run/with-fleet.ts';
import { say } from '../terminal.ts';

export interface KubeconfigFlags extends FileFlag, SudoFlags, LoginFlags {
  readonly direct?: boolean;
  readonly tunnel?: boolean;
  readonly port?: number;
  readonly out?: string;
  /** An empty value means the user's own kubeconfig. */
  readonly merge?: string;
  readonly context?: string;
}

export async function kubeconfig(this: CliContext, flags: KubeconfigFlags): Promise<void> {
  const { file, out, merge, direct, tunnel = false, port } = flags;
  const login = loginOf(flags);
  checkFlags(flags);
  const { findApi, checkKubeconfigPath, withLogin, writeKubeconfig } = await this.verbs.kubeconfig();
  if (out !== undefined) await checkKubeconfigPath(out);
  await withFleet(this, { file, sudo: flags, onlyLooks: true }, async ({ loaded, fleet, tryTls }) => {
    const { cluster, path: clusterFile } = loaded;
    const request = { cluster, fleet, tryTls, signal: this.interruption.signal, isDirect: tunnel || direct };
    const found = await findApi(request);
    const way = tunnel ? throughTunnel(found, cluster, port) : await fromWorkstation(found, request);
    const made = await withLogin(way, login, request);
    say(this.terminal, loginWords(made));
    const obstacles = obstacleLines(way, flags);
    const isReached = obstacles.length === 0;
    if (merge !== undefined) await mergeInto(this, made, { ...flags, clusterFile }, isReached);
    else if (out === undefined) this.terminal.stdout.write(made.text);
    else {
      await writeKubeconfig(out, made.text, clusterFile);
      const next = isReached ? `; next: kubectl --kubeconfig ${out} get nodes` : '';
      say(this.terminal, `wrote ${out}, which ${wayWords(made, isReached)}${next}`);
    }
    for (const line of obstacles) say(this.terminal, line);
  });
}

function checkFlags({ out, merge, context, direct, tunnel, port }: KubeconfigFlags): void {
  if (out !== undefined && merge !== undefined)
    throw new AppError(
      'usage',
      '--out and --merge cannot be used together: --out writes a new file, --merge changes an existing one',
    );
  if (context !== undefined && merge === undefined)
    throw new AppError('usage', '--context needs --merge: it names the entry in the merged file', {
      hint: 'add --merge',
    });
  if (direct === true && tunnel === true)
    throw new AppError('usage', '--direct and --tunnel cannot be used together: each chooses the address');
  if (port !== undefined && tunnel !== true)
    throw new AppError('usage', '--port needs --tunnel', { hint: 'add --tunnel' });
}

function loginWords({ entries, expires }: IssuedKubeconfig): string {
  const end = `expires at ${expires.toISOString().slice(0, 19)}Z`;
  return entries.isIssued === true
    ? `the client certificate of ${entries.name} ${end}. It has the rights that RBAC gives its user and groups`
    : `the administrator's certificate ${end}. It allows everything in the cluster`;
}

function wayWords({ through, entries }: IssuedKubeconfig, isReached: boolean): string {
  return isReached ? `reaches the cluster through ${through}` : `has the address ${entries.cluster.server}`;
}

/** What the user must do before kubectl works on this workstation. */
function obstacleLines({ unreachable, entries }: TriedWay, { file, tunnel, port }: KubeconfigFlags): readonly string[] {
  const command = `kubewright tunnel${fileWords(file)}${port === undefined ? '' : ` --port ${port}`}`;
  if (tunnel === true) return [`next: keep ${command} running while you use kubectl`];
  if (unreachable === undefined) return [];
  return [
    `warning: this workstation does not reach ${entries.cluster.server} directly: ${unreachable}`,
    `next: go through SSH with ${command} -- kubectl get nodes`,
    `or repeat this command with --tunnel, and keep ${command} running`,
  ];
}

async function mergeInto(
  { terminal, verbs }: CliContext,
  made: IssuedKubeconfig,
  { clusterFile, ...flags }: KubeconfigFlags & { readonly clusterFile: string },
  isReached: boolean,
): Promise<void> {
  const { mergeKubeconfig } = await verbs.kubeconfig();
  const target = { path: flags.merge === '' ? undefined : flags.merge, context: flags.context, clusterFile };
  const { path, context, backup, currentContext } = await mergeKubeconfig(made.entries, target);
  say(terminal, `context ${context} in ${path} ${wayWords(made, isReached)}`);
  if (backup !== undefined) say(terminal, `copy of the old file: ${backup}`);
  const file = target.path === undefined ? '' : ` --kubeconfig ${path}`;
  const isCurrent = currentContext === context;
  const words = [
    ...(isCurrent ? [] : [`the current context stays ${currentContext}`]),
    ...(isReached ? [`next: kubectl${file}${isCurrent ? '' : ` --context ${context}`} get nodes`] : []),
  ];
  if (words.length > 0) say(terminal, words.join('; '));
}
